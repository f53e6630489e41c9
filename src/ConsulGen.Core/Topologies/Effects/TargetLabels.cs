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

    /// <summary>The start of the labels for a service's <c>meta</c>, in a job without <c>meta_labels</c>.</summary>
    internal const string CopiedMeta = "meta_";

    /// <summary>The labels that the generated rules of each job copy. Nodes can have a role in node_meta.</summary>
    internal static readonly ImmutableArray<(string From, string To)> Copies =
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

    /// <summary>A label's value. Empty if the target lacks it, and null if the inventory doesn't show it.</summary>
    internal static string? FindValue(string label, ServiceInstance instance, ScrapeJob job)
    {
        if (label == "job")
            return job.Name;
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
            Prefix + "service_port" => instance.Definition.Text("port"),
            Prefix + "tags" when isDefinedByAgent && !instance.HasUnknownTags => $",{string.Join(',', instance.Tags)},",
            ['_', '_', ..] => null,
            _ => "",
        };
        if (value is null || value.Contains("{{", StringComparison.Ordinal) || agent.Pool?.HasStandIns(value) is true)
            return null;
        return value;
    }

    /// <summary>The discovered label that the generated rules copy to a label, or else the label itself.</summary>
    private static string FindSource(string label, ScrapeJob job)
    {
        foreach (var (from, to) in Copies)
            if (to == label)
                return from;
        if (job.MetaLabels.Contains(label))
            return ServiceMeta + label;
        if (job.MetaLabels.IsEmpty && HasPrefix(label, CopiedMeta))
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
