using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Relabeling of discovered services. Anyone who can register a service can set its <c>meta</c>, where
/// <c>__address__</c> or <c>job</c> would redirect the scrape. So only listed keys become labels, or all with a prefix,
/// and our own labels are set afterwards.
/// </summary>
internal static class Relabel
{
    private static readonly Derived<List<ServiceInstance>> RenamedSidecars = new(ListRenamedSidecars);

    private const string Service = TargetLabels.Prefix + "service";

    private const string SidecarSuffix = "-sidecar-proxy";

    /// <summary>The rules that drop what the discovery finds, but the job doesn't select.</summary>
    public static IEnumerable<Value> SelectTargets(ScrapeJob job, Topology topology)
    {
        var selector = job.Selector;
        // Prometheus joins tags with commas, also at both ends.
        foreach (var tag in selector.Tags.Items)
            yield return Filter("keep", [TargetLabels.Prefix + "tags"], $"(?s).*,{Escape(tag)},.*");
        if (!selector.Services.IsEmpty)
            yield break;

        // Nomad's ports for RPC and gossip have no metrics, but the author's rules can choose another port.
        if (selector.SelectsAll && !job.SetsAddress)
            yield return Filter("drop", [Service, TargetLabels.Prefix + "tags"], "nomad;.*,(rpc|serf),.*");

        // Sidecars accept only connections of the mesh. Drop them by name, because no label has the kind of a service.
        var ownNames =
            from instance in RenamedSidecars.For(topology)
            where selector.Selects(instance) is not false
            select Escape(instance.Name);
        var patterns = ownNames.Distinct().Order(StringComparer.Ordinal).Prepend(".+" + SidecarSuffix);
        yield return Filter("drop", [Service], string.Join('|', patterns));
    }

    private static List<ServiceInstance> ListRenamedSidecars(Topology topology) =>
        [
            .. from datacenter in topology.Datacenters
            from instance in topology.Effects.Catalog.ListInstances(datacenter.Name)
            where instance.SidecarFor is not null && !instance.Name.EndsWith(SidecarSuffix, StringComparison.Ordinal)
            select instance,
        ];

    /// <summary>The rules for <c>consul_labels</c>, <c>meta_labels</c> and <c>labels</c>.</summary>
    public static IEnumerable<Value> CopyLabels(ScrapeJob job)
    {
        if (job.CopiesAllMeta)
            yield return CopyMeta(".+", TargetLabels.CopiedMeta);
        else if (!job.MetaLabels.IsEmpty)
            yield return CopyMeta(string.Join('|', job.MetaLabels.Order(StringComparer.Ordinal)), prefix: "");
        foreach (var (from, to) in TargetLabels.ListCopies(job))
            yield return Copy(from, to);
        foreach (var (name, value) in job.Labels)
            yield return Set(name, value);
    }

    /// <summary>
    /// Drops the service <c>consul</c> at the RPC port, which has no metrics. It follows the author's rules, because
    /// they can send that service to another port.
    /// </summary>
    public static MapValue DropRpcPorts(Topology topology)
    {
        // If the servers are elsewhere, assume Consul's default.
        const int DefaultPort = 8300;
        var ports = topology.Datacenters.SelectMany(datacenter =>
            datacenter.Servers.Select(server => server.Ports["server"].Number).DefaultIfEmpty(DefaultPort)
        );
        var regex = $"{Catalog.ServerService};.*:({string.Join('|', ports.Distinct().Order())})";
        return Filter("drop", [Service, TargetLabels.Endpoint], regex);
    }

    /// <summary>
    /// Drops the series of the certificates with which <c>consulgen status</c> tests the mesh CA. Each has a new name.
    /// </summary>
    public static MapValue DropTestCertificates() =>
        Filter("drop", ["__name__", "service"], ".*_leaf_certs_.*;consulgen-.*");

    /// <summary>Sets a label to a literal text. In a replacement, <c>$</c> would begin a group.</summary>
    public static MapValue Set(string to, string text) =>
        MapValue.InOrder(("target_label", to), ("replacement", text.Replace("$", "$$", StringComparison.Ordinal)));

    public static MapValue Copy(string from, string to) =>
        MapValue.InOrder(("source_labels", ListValue.From([from])), ("target_label", to));

    private static MapValue Filter(string action, string[] labels, string regex) =>
        MapValue.InOrder(("source_labels", ListValue.From(labels)), ("regex", regex), ("action", action));

    private static MapValue CopyMeta(string keys, string prefix) =>
        MapValue.InOrder(
            ("regex", $"{TargetLabels.ServiceMeta}({keys})"),
            ("replacement", prefix + "$1"),
            ("action", "labelmap")
        );

    private static string Escape(string literal)
    {
        var text = new StringBuilder();
        foreach (var c in literal)
        {
            if (@"\.+*?()|[]{}^$".Contains(c, StringComparison.Ordinal))
                text.Append('\\');
            text.Append(c);
        }

        return text.ToString();
    }
}
