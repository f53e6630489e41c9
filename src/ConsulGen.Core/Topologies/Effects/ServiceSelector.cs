using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>The services that a scrape job or a proxy searches in the catalog.</summary>
/// <param name="Services">An instance must have one of these names. Empty for any name.</param>
/// <param name="Tags">An instance must have all of them, in the same case.</param>
/// <remarks>discovery/consul/consul.go of Prometheus.</remarks>
public sealed record ServiceSelector(NameSet Services, NameSet Tags)
{
    public bool SelectsAll => Services.IsEmpty && Tags.IsEmpty;

    /// <summary>
    /// Whether Prometheus compares the catalog's list of services itself. Otherwise, it asks Consul for each name.
    /// </summary>
    public bool ReadsServiceList => Services.IsEmpty || !Tags.IsEmpty;

    /// <summary>Consul ignores the case of a name, but Prometheus doesn't (run with 2.34).</summary>
    public StringComparer NameComparer => ReadsServiceList ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase;

    /// <summary>Reads <c>services</c> and <c>tags</c> of an entry in <c>prometheus.jobs</c>.</summary>
    public static ServiceSelector FromJob(MapValue job) =>
        new(new NameSet(job["services"]?.Texts() ?? []), new NameSet(job["tags"]?.Texts() ?? []));

    /// <summary>Whether <see cref="Services"/> has this name.</summary>
    public bool Names(string service) => Services.Items.Contains(service, NameComparer);

    /// <summary>Whether it selects the instances of a service that have its tags.</summary>
    public bool Accepts(string service) => Services.IsEmpty || Names(service);

    /// <summary>Whether it selects an instance. Null if a program or a machine of a pool can add a tag.</summary>
    public bool? Selects(ServiceInstance instance)
    {
        bool? matches = Accepts(instance.Name);
        foreach (var tag in Tags.Items)
            matches &= instance.HasTag(tag, StringComparer.Ordinal);
        return matches;
    }

    /// <summary>Whether it selects everything that another selector does, in any catalog.</summary>
    public bool Covers(ServiceSelector other)
    {
        var acceptsNames = other.Services.IsEmpty ? Services.IsEmpty : other.Services.Items.All(Accepts);
        return acceptsNames && Tags.Items.All(other.Tags.Items.Contains);
    }

    /// <summary>Such as "the tag `metrics`", or "the services `api` and `web` with the tag `http`".</summary>
    public override string ToString()
    {
        if (Services.IsEmpty)
            return Tags.IsEmpty ? "all services" : Tags.Describe("tag");
        return Services.Describe("service") + (Tags.IsEmpty ? "" : $" with {Tags.Describe("tag")}");
    }
}
