using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>The labels that a job's own relabel rules can read, for a target that was discovered in Consul.</summary>
/// <remarks>discovery/consul/consul.go of Prometheus, and lib/promscrape/discovery/consul of vmagent.</remarks>
public static partial class TargetLabels
{
    /// <summary>The start of each label that the discovery sets.</summary>
    public const string Prefix = "__meta_consul_";

    public const string NodeMeta = Prefix + "metadata_";

    public const string ServiceMeta = Prefix + "service_metadata_";

    /// <summary>The host and port that Prometheus scrapes.</summary>
    public const string Endpoint = "__address__";

    /// <summary>The word in <c>consul_labels</c> for all keys of a service's <c>meta</c>.</summary>
    public const string AllMeta = "meta";

    /// <summary>The start of the labels that <see cref="AllMeta"/> stands for.</summary>
    internal const string CopiedMeta = "meta_";

    /// <summary>The other labels of <c>consul_labels</c>, with their sources.</summary>
    private static readonly ImmutableArray<(string From, string To)> Copies =
    [
        (Prefix + "dc", "datacenter"),
        (Prefix + "node", "node"),
        (NodeMeta + "role", "role"),
        (Prefix + "service", "service"),
        (Prefix + "service_id", "service_id"),
    ];

    /// <summary>The starts of labels that end with a key or a tag. Only vmagent sets the last two.</summary>
    private static readonly string[] Families =
    [
        NodeMeta,
        ServiceMeta,
        Prefix + "tagged_address_",
        Prefix + "tag_",
        Prefix + "tagpresent_",
    ];

    /// <summary>The discovered labels with a fixed name.</summary>
    public static ImmutableArray<string> Fixed { get; } =
    [
        Prefix + "address",
        Prefix + "dc",
        Prefix + "health",
        Prefix + "namespace",
        Prefix + "node",
        Prefix + "partition",
        Prefix + "service",
        Prefix + "service_address",
        Prefix + "service_id",
        Prefix + "service_port",
        Prefix + "tags",
    ];

    /// <summary>Whether the discovery can set a label with this name.</summary>
    public static bool IsDiscovered(string label) =>
        Fixed.Contains(label) || (Sanitize(label) == label && Families.Any(family => HasPrefix(label, family)));

    /// <summary>Replaces what a label's name can't contain with underscores, as the discovery does for keys.</summary>
    public static string Sanitize(string key) => InvalidCharacter().Replace(key, "_");

    /// <summary>The word in <c>consul_labels</c> that adds a label. Null if none does.</summary>
    public static string? FindChoice(string label)
    {
        if (HasPrefix(label, CopiedMeta))
            return AllMeta;
        return Copies.Any(copy => copy.To == label) ? label : null;
    }

    /// <summary>The labels that a job's generated rules copy, except those for a service's <c>meta</c>.</summary>
    internal static IEnumerable<(string From, string To)> ListCopies(ScrapeJob job) =>
        Copies.Where(copy => job.ConsulLabels.Items.Contains(copy.To));

    /// <summary>The names of the labels that a job's generated rules set for an instance.</summary>
    public static IEnumerable<string> ListCopied(ServiceInstance instance, ScrapeJob job)
    {
        var meta = job.CopiesAllMeta ? ListKeys(CopiedMeta, instance.Definition.Map("meta")) : job.MetaLabels;
        return ListCopies(job).Select(copy => copy.To).Concat(meta).Concat(job.Labels.Keys);
    }

    /// <summary>The names of the discovered labels of an instance, as far as the inventory shows them.</summary>
    internal static IEnumerable<string> ListDiscovered(ServiceInstance instance) =>
        [
            .. Fixed,
            .. ListKeys(ServiceMeta, instance.Definition.Map("meta")),
            .. ListKeys(NodeMeta, instance.Agent.Config.Map("node_meta")),
        ];

    /// <summary>A label's value. Empty if the target lacks it, and null if the inventory doesn't show it.</summary>
    internal static string? FindValue(string label, ServiceInstance instance, ScrapeJob job)
    {
        if (label == "job")
            return job.Name;
        if (label == Endpoint)
            return FindEndpoint(instance, job);
        if (job.Labels.TryGetValue(label, out var constant))
            return constant;
        var source = FindSource(label, job);
        if (HasPrefix(source, NodeMeta))
            return FindNodeMeta(source[NodeMeta.Length..], instance);
        if (HasPrefix(source, ServiceMeta))
            return FindMeta(source[ServiceMeta.Length..], instance.Definition.Map("meta"), instance.HasMeta);

        var agent = instance.Agent;
        var isDefinedByAgent = instance.App is null;
        var value = source switch
        {
            Prefix + "address" when Address.IsIP(agent.Address) => agent.Config.Text("advertise_addr") ?? agent.Address,
            Prefix + "dc" => agent.Datacenter,
            Prefix + "node" => agent.NodeName,
            Prefix + "service" => instance.Name,
            Prefix + "service_address" when isDefinedByAgent => instance.Definition.Text("address") ?? "",
            Prefix + "service_id" when isDefinedByAgent => instance.Id,
            Prefix + "service_port" when instance.Name == Catalog.ServerService => $"{agent.Ports["server"].Number}",
            Prefix + "service_port" => instance.Definition.Text("port"),
            Prefix + "tags" when isDefinedByAgent && !instance.HasUnknownTags => $",{string.Join(',', instance.Tags)},",
            ['_', '_', ..] => null,
            _ => "",
        };
        if (value is null || value.Contains("{{", StringComparison.Ordinal) || agent.Pool?.HasStandIns(value) is true)
            return null;
        return value;
    }

    private static string? FindEndpoint(ServiceInstance instance, ScrapeJob job)
    {
        var host = FindValue(Prefix + "service_address", instance, job);
        if (host == "")
            host = FindValue(Prefix + "address", instance, job);
        var hasPort = int.TryParse(FindValue(Prefix + "service_port", instance, job), out var port);
        return host is not null && hasPort ? Address.WithPort(host, port) : null;
    }

    private static IEnumerable<string> ListKeys(string prefix, MapValue meta) =>
        meta.Entries.Select(entry => prefix + Sanitize(entry.Key));

    /// <summary>The discovered label that the generated rules copy to a label, or else the label itself.</summary>
    private static string FindSource(string label, ScrapeJob job)
    {
        foreach (var (from, to) in ListCopies(job))
            if (to == label)
                return from;
        if (job.MetaLabels.Contains(label))
            return ServiceMeta + label;
        if (job.CopiesAllMeta && HasPrefix(label, CopiedMeta))
            return ServiceMeta + label[CopiedMeta.Length..];
        return label;
    }

    /// <summary>Consul adds keys of its own, such as <c>consul-version</c>, and so does a pool.</summary>
    private static string? FindNodeMeta(string name, ServiceInstance instance) =>
        HasPrefix(name, "consul_") || name == Sanitize(Pool.MetaKey)
            ? null
            : FindMeta(name, instance.Agent.Config.Map("node_meta"), instance.HasNodeMeta);

    private static string? FindMeta(string name, MapValue meta, Func<string, string, bool?> hasValue)
    {
        var key = meta.Entries.Select(entry => entry.Key).FirstOrDefault(key => Sanitize(key) == name) ?? name;
        var value = meta.Text(key) ?? "";
        return hasValue(key, value) is null ? null : value;
    }

    private static bool HasPrefix(string label, string prefix) => label.StartsWith(prefix, StringComparison.Ordinal);

    [GeneratedRegex("[^A-Za-z0-9_]")]
    private static partial Regex InvalidCharacter();
}
