using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Resolves what is written to the running cluster over its API: configuration entries, keys, prepared queries,
/// and services on machines without an agent.
/// </summary>
internal sealed class ClusterApiResolver(HostReferences others, Expansion expansion)
{
    private readonly Dictionary<Level, EffectiveLevel> _levels = new(ReferenceEqualityComparer.Instance);
    private readonly FindingBag _findings = expansion.Findings;

    public ImmutableArray<ConfigEntry> Entries(Inventory inventory) =>
        [
            .. Entries(inventory.ConfigEntries, inventory.Root, null),
            .. inventory.Datacenters.SelectMany(d => Entries(d.ConfigEntries, d.Level!, d.Name)),
        ];

    private IEnumerable<ConfigEntry> Entries(ImmutableArray<MapValue> written, Level level, string? datacenter) =>
        from entry in written
        let expanded = PlaceholdersOf(level).Expand(entry, "config_entries")
        let body = EntryKeys.Instance.SpellForApi(RejectSecrets(Merge.Prune(expanded)))
        where !body.IsEmpty
        select new ConfigEntry(EntryKeys.Text(body, "kind"), EntryKeys.Text(body, "name"), body, datacenter);

    public IEnumerable<KvPair> Keys(DatacenterEntry datacenter, ReferencedFiles files) =>
        new KvReader(files, _findings).Read(datacenter.Name, Expand(datacenter, datacenter.Kv, "kv"));

    public IEnumerable<PreparedQuery> Queries(DatacenterEntry datacenter)
    {
        var queries = Expand(datacenter, datacenter.PreparedQueries, "prepared_queries");
        foreach (var (name, span, value) in queries.Entries)
        {
            var query = value as MapValue;
            if (!IsQueryName(name, isTemplate: query?["template"] is MapValue))
                _findings.Add(
                    "invalid-name",
                    span,
                    $"`{name.Truncate()}` can't be the name of a prepared query.",
                    "Use lower-case letters, digits, `-`, `_` and `.`. Begin and end with a letter or digit."
                );
            else if (query is null)
                continue;
            else if (query["service"] is not ScalarValue { Text.Length: > 0 })
                _findings.Add(
                    "missing-key",
                    span,
                    $"The query `{name}` has no `service`.",
                    "Name the service to find."
                );
            // This finds `targets` beside another key. The keys are sorted, so `targets` is the last one.
            else if (query.Map("failover").Entries is [_, .., { Key: "targets" } targets])
                _findings.Add(
                    "value-not-allowed",
                    targets.KeySpan,
                    "Consul rejects a query that has `targets` together with `datacenters` or `nearest_n`.",
                    "Keep only `targets`, and add each datacenter to it as `{ datacenter: NAME }`."
                );
            else
                yield return new PreparedQuery(datacenter.Name, name, query);
        }
    }

    private static bool IsQueryName(string name, bool isTemplate)
    {
        // The name of a template is a prefix, so it can be empty or end with a hyphen.
        var fullName = isTemplate ? name + "x" : name;
        // DNS asks in lower case, and Consul ignores the case of a query's name.
        return NamePatterns.IsNode(fullName) && !name.Any(char.IsAsciiLetterUpper);
    }

    private MapValue Expand(DatacenterEntry datacenter, MapValue map, string key) =>
        map.IsEmpty ? map : Merge.Prune(PlaceholdersOf(datacenter.Level!).Expand(map, key));

    private Placeholders PlaceholdersOf(Level level, HostFacts? facts = null) =>
        new(facts, EffectiveLevel.Resolve(level, _levels).Vars, others, expansion);

    public ImmutableArray<ExternalService> Services(
        string inventory,
        DatacenterEntry datacenter,
        ImmutableArray<Agent> agents
    ) =>
        [
            .. datacenter.External.SelectMany(
                (machine, i) => Services(inventory, datacenter.Name, machine, i + 1, agents)
            ),
        ];

    private IEnumerable<ExternalService> Services(
        string inventory,
        string datacenter,
        ExternalMachine machine,
        int index,
        ImmutableArray<Agent> agents
    )
    {
        // The schema check reports missing keys.
        if (machine.Address is not { Kind: ScalarKind.String } address)
            yield break;
        if (machine.RegisteredBy is not { Kind: ScalarKind.String } name)
            yield break;
        var facts = new HostFacts(
            inventory,
            datacenter,
            new HostEntry(machine.Name, machine.Span, Role.Client, machine.Level),
            index
        );
        var placeholders = PlaceholdersOf(machine.Level, facts);
        facts.Address = placeholders.Expand(address, "address").Text;
        if (!Address.IsValid(facts.Address))
        {
            _findings.Add(
                "invalid-address",
                address.Span,
                $"`{facts.Address.Truncate()}` is not an IP address or DNS name.",
                $"Set `address` of {machine.Name} to an IP address such as 10.0.0.1, or to a DNS name."
            );
            yield break;
        }

        name = placeholders.Expand(name, "external_services", machine.Name, "registered_by");
        if (agents.FirstOrDefault(a => a.Name == name.Text) is not { } agent)
        {
            _findings.Add(
                "undefined-agent",
                name.Span,
                $"The services of {machine.Name} won't be registered, because `registered_by` is "
                    + $"{name.Text.Truncate()}, and {datacenter} has no agent with this name.",
                Suggestion.Ask(name.Text, agents.Select(a => a.Name))
                    ?? $"Use the name of a client or server in {datacenter}."
            );
            yield break;
        }

        foreach (var (keySpan, instance) in ListInstances(machine, facts.Address, placeholders))
        {
            var definition = RejectSecrets(instance.Definition);
            if (definition.IsEmpty)
                continue;
            // The ID is part of an API path and of a file name.
            if (definition.Text("id") is { } id && NamePatterns.IsNode(id))
                yield return new ExternalService(machine.Name, facts.Address, agent, new Service(id, definition));
            else
                _findings.Add(
                    "invalid-name",
                    definition["id"] is { Span.Exists: true } own ? own.Span : keySpan,
                    $"`{(definition.Text("id") ?? "").Truncate()}` can't be the ID of an external service.",
                    "Rename the service, or set `id`. " + NamePatterns.NodeHelp
                );
        }
    }

    private IEnumerable<(SourceSpan KeySpan, Service Instance)> ListInstances(
        ExternalMachine machine,
        string address,
        Placeholders placeholders
    )
    {
        foreach (var entry in machine.Services.Entries)
        {
            if (entry.Value is not MapValue written)
                continue;
            if (written.Find("managed") is { } managed)
                _findings.Add(
                    "value-not-allowed",
                    managed.KeySpan,
                    "An external service has no file that another tool could install.",
                    "Remove `managed`. If another tool registers this service, remove the whole service."
                );
            // Several machines can have the same service, but each agent needs unique IDs.
            var id = $"{machine.Name}-{entry.Key}";
            var defaults = MapValue.Derived(("address", address), ("id", id), ("name", entry.Key));
            var instances = new DeclaredService(entry, written, defaults).ListInstances(placeholders);
            foreach (var instance in instances.OrderBy(instance => instance.Id, StringComparer.Ordinal))
                yield return (entry.KeySpan, instance);
        }
    }

    /// <summary>The same map, or an empty one if it contains a secret, which the bundle would show.</summary>
    private MapValue RejectSecrets(MapValue map)
    {
        if (!map.HoldsSecret)
            return map;
        _findings.Add(
            "value-not-allowed",
            SecretIn(map),
            "A secret is not allowed in this setting, because it would be in plain text in the generated files.",
            "Remove it. Configuration entries and external services can't contain secrets."
        );
        return MapValue.Empty;
    }

    private static SourceSpan SecretIn(Value value) => value.Leaves().OfType<SecretValue>().First().Span;
}
