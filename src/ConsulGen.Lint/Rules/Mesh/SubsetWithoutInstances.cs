namespace ConsulGen.Lint;

/// <remarks>
/// agent/proxycfg/upstreams.go applies a subset's filter to <c>/v1/health/connect</c>, which lists the proxies. A
/// sidecar copies tags and meta only if it has none (agent/sidecar_service.go). Tested with 1.21.4.
/// </remarks>
internal sealed partial class SubsetWithoutInstances()
    : MeshRule("subset-without-instances", Severity.Warning, "The filter of a subset finds no instances")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        var resolvers = set.FindAll("service-resolver").Where(r => r.Has("subsets")).ToList();
        if (resolvers.Count == 0)
            return;
        var proxies = topology.Definitions.SelectMany(FindProxies).ToLookup(p => p.Name, StringComparer.Ordinal);
        foreach (var resolver in resolvers)
            foreach (var (name, _, subset) in resolver.In("subsets").Map.Entries)
                if (
                    new EntryFields(subset as MapValue ?? MapValue.Empty)["filter"] is ScalarValue filter
                    && !filter.HasPlaceholders
                    && FilterExpression.IsValid(filter.Text)
                )
                    Check(filter, proxies[resolver.Text("name")], GetsRequests(resolver, name, set), report);
    }

    /// <summary>Other subsets can be empty on purpose, for example between two releases.</summary>
    private static bool GetsRequests(EntryFields resolver, string subset, EntrySet set) =>
        !resolver.Has("failover")
        && (
            set.Find("service-splitter", resolver.Text("name"))
                ?.Items("splits")
                .Any(s => s.Text("service_subset") == subset && s.Has("weight") && !s.Has("service"))
            ?? resolver.Text("default_subset") == subset
        );

    private static void Check(ScalarValue filter, IEnumerable<Instance> instances, bool getsRequests, Report report)
    {
        if (WrongSelector().Match(filter.Text) is { Success: true } wrong)
        {
            report(
                filter.Span,
                $"Proxies find no instances of this subset, because Consul can't evaluate "
                    + $"`{TruncatedText.Truncate(wrong.Value)}`.",
                "Write `Service.Meta.version == v1` for metadata, or `v1 in Service.Tags` for a tag."
            );
            return;
        }

        if (SimpleFilter().Match(filter.Text) is not { Success: true } match)
            return;
        var (key, value) = (match.Groups["key"].Value, match.Groups["value"].Value);
        var field = key.Length > 0 ? "meta" : "tags";
        if (instances.Any(i => Matches(Registered(i))))
            return;
        if (instances.Any(i => Matches(i.Service)))
            report(
                filter.Span,
                $"Proxies find no instances of this subset. The filter applies to the sidecars, but only the service "
                    + $"has `{TruncatedText.Truncate(value)}` in its `{field}`.",
                $"Add it to the `{field}` of the sidecars too."
            );
        else if (getsRequests && instances.Any())
            report(
                filter.Span,
                $"Requests to this subset fail, because no instance in the inventory has "
                    + $"`{TruncatedText.Truncate(value)}` in its `{field}`. Proxies don't use other subsets instead.",
                $"Add it to the `{field}` of an instance, or add a `failover` to another subset."
            );

        MapValue Registered(Instance instance) =>
            instance.Proxy["kind"] is not null || DefinitionKeys.IsSet(instance.Proxy, field)
                ? instance.Proxy
                : instance.Service;

        bool Matches(MapValue service) =>
            key.Length > 0
                ? service.At("meta", key) is ScalarValue text && (text.Text == value || text.HasPlaceholders)
                : new EntryFields(service).Scalars("tags").Any(t => t.Text == value)
                    || service.Flag("enable_tag_override") is true;
    }

    private static IEnumerable<Instance> FindProxies(AgentDefinitions defined)
    {
        foreach (var service in defined.Services)
            if (DefinitionKeys.SidecarOf(service) is var (name, _))
                yield return service.At("connect", "sidecar_service") is MapValue sidecar
                    ? new(name, service, sidecar)
                    : new(name, defined.Services.FirstOrDefault(s => s.Text("name") == name) ?? service, service);
    }

    /// <summary>The names of the catalog API, names in lower case, and a comparison with the list of tags.</summary>
    [GeneratedRegex(
        @"(?<=^|[\s(])(?:Service(?:Meta|Tags)\b|(?:service\.(?:[mM]eta|[tT]ags)|Service\.(?:meta|tags))\b"
            + @"|Service\.Tags\s*[=!]=)"
    )]
    private static partial Regex WrongSelector();

    [GeneratedRegex(
        @"^\s*(?:Service\.Meta\.(?<key>\w+)\s*==\s*""?(?<value>[\w.-]+)""?|""?(?<value>[\w.-]+)""?\s+in\s+Service\.Tags"
            + @"|Service\.Tags\s+contains\s+""?(?<value>[\w.-]+)""?)\s*\z"
    )]
    private static partial Regex SimpleFilter();

    private sealed record Instance(string Name, MapValue Service, MapValue Proxy);
}
