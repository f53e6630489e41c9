using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports configuration entries that Consul refuses because of other entries.</summary>
/// <remarks>
/// agent/consul/state/config_entry.go. A new leader creates the entries of its configuration one after the other, and
/// gives up leadership if one is rejected: github.com/hashicorp/consul issue 8228. Tested with 1.6.5 to 1.21.
/// </remarks>
public sealed class ConfigEntryConflict : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Consul ignores the entries of secondary datacenters.
        foreach (var server in topology.DistinctAgents.Where(a => a.IsServer && a.Acl.IsInPrimary))
            if (server.BootstrapEntries is { } list)
                Check(
                    list.Items.OfType<MapValue>(),
                    server,
                    what => $"The datacenter gets no leader until you fix the {what} in `config_entries.bootstrap`. "
                        + "Servers reject it",
                    isComplete: true,
                    hasAllProtocols: true,
                    report
                );
        CheckAgainstBootstrap(topology, report);
        foreach (var datacenter in topology.ConfigEntries.IsEmpty ? [] : PrimaryDatacenter.FindWithAgents(topology))
            Check(
                topology.EntriesIn(datacenter.Name).OrderBy(e => e.Order).Select(e => e.Body),
                datacenter.Agents[0],
                what => $"Consul rejects the {what}",
                isComplete: false,
                ShowsAllProtocols(topology, datacenter),
                report
            );
    }

    /// <summary>
    /// Whether only the inventory's own entries set protocols. False if servers have <c>config_entries.bootstrap</c>,
    /// whose entries may set protocols too.
    /// </summary>
    internal static bool ShowsAllProtocols(Topology topology, Datacenter datacenter) =>
        InventoryScope.ShowsAllObjects(topology) && datacenter.Servers.All(s => s.BootstrapEntries is null);

    /// <summary>The entries that Consul rejects in a cluster that has exactly these.</summary>
    public static IEnumerable<ConfigEntry> FindRejected(IReadOnlyList<ConfigEntry> entries, Agent server)
    {
        List<EntryFields> fields = [.. entries.Select(e => new EntryFields(e.Body))];
        var set = new EntrySet(fields, isComplete: true, hasAllProtocols: true);
        return entries.Where(entry =>
        {
            var fields = new EntryFields(entry.Body);
            return !EntrySet.IsElsewhere(fields) && FindProblem(fields, set, server) is not null;
        });
    }

    /// <summary>Reports entries that servers create first, and that the playbook then changes.</summary>
    private static void CheckAgainstBootstrap(Topology topology, Report report)
    {
        if (topology.ConfigEntries.IsEmpty)
            return;
        var created = new Dictionary<(string, string, string), (MapValue Entry, Agent Server)>();
        foreach (var server in topology.DistinctAgents.Where(a => a.IsServer && a.Acl.IsInPrimary))
            if (server.BootstrapEntries is { } list)
                foreach (var entry in list.Items.OfType<MapValue>())
                    created.TryAdd(EntrySet.IdentityOf(new EntryFields(entry)), (entry, server));
        var reported = topology.ConfigEntries.Select(e => new EntryFields(e.Body));
        foreach (var entry in reported.DistinctBy(EntrySet.IdentityOf))
        {
            if (!created.TryGetValue(EntrySet.IdentityOf(entry), out var other))
                continue;
            if (ValueComparison.AreEqual(entry.Map, other.Entry))
                continue;
            var place = other.Entry.Span.SpanOr(other.Server).Describe(entry.Map.Span);
            report(
                entry.Map.Span,
                $"The {WrittenEntry.Describe(entry)} is also defined in `config_entries.bootstrap` at {place}, with "
                    + $"different settings. This entry overwrites the bootstrap entry.",
                "Remove one of the two definitions.",
                condition: "bootstrap"
            );
        }
    }

    private static void Check(
        IEnumerable<MapValue> maps,
        Agent agent,
        Func<string, string> describeRefusal,
        bool isComplete,
        bool hasAllProtocols,
        Report report
    )
    {
        var entries = maps.Select(m => new EntryFields(m)).ToList();
        var set = new EntrySet(entries, isComplete, hasAllProtocols);
        var written = new Dictionary<(string, string, string), MapValue>();
        var chains = new HashSet<string>();
        for (var i = 0; i < entries.Count; i++)
        {
            var entry = entries[i];
            var place = entry.Map.Span.SpanOr(agent);
            var what = WrittenEntry.Describe(entry);
            var refusal = describeRefusal(what);
            var former = entry["name"] is SecretValue ? null : RememberFirst(written, entry);
            if (former is not null)
            {
                if (entry.Kind.Length > 0)
                    report(
                        place,
                        $"Consul ignores this {what}, because it is already defined at "
                            + $"{former.Span.SpanOr(agent).Describe(place)}.",
                        "Merge the two entries into one.",
                        condition: "duplicate"
                    );
                continue;
            }

            if (EntrySet.IsElsewhere(entry) || !EntryBody.IsValid(entry, agent.Version))
                continue;
            set.Span = place;
            if (OtherGateway(entry) is { } other && set.FindEarlier(i, other) is { } gateway)
            {
                report(
                    place,
                    $"{refusal}, because the {other} at "
                        + $"{gateway.Map.Span.SpanOr(agent).Describe(place)} has the same name.",
                    "Rename one of them.",
                    condition: "same-name"
                );
                continue;
            }

            // First check the entry as if all other entries already existed.
            set.WrittenCount = entries.Count;
            if (FindProblem(entry, set, agent) is { } found)
            {
                // The router, splitter and resolver of a service share their problem, so only the first is reported.
                var chain = IsInDiscoveryChain(entry) ? entry.Text("name") : null;
                if (chain is null || !chains.Contains(chain))
                    report(place, $"{refusal}, because {found.Problem}.", found.Help, condition: "other-entry");
                if (chain is not null)
                    chains.Add(chain);
                continue;
            }

            // Then check it with only the earlier entries. A problem now means that the order is wrong.
            set.WrittenCount = i + 1;
            if (FindProblem(entry, set, agent) is not null)
                report(
                    place,
                    $"{refusal}, because it comes before entries that it needs.",
                    "Write proxy-defaults and service-defaults first, then resolvers, splitters and routers.",
                    condition: "order"
                );
        }
    }

    /// <returns>The earlier entry with the same identity, or null if this is the first.</returns>
    private static MapValue? RememberFirst(Dictionary<(string, string, string), MapValue> written, EntryFields entry)
    {
        var identity = EntrySet.IdentityOf(entry);
        var isFirst = written.TryAdd(identity, entry.Map);
        return isFirst ? null : written[identity];
    }

    private static bool IsInDiscoveryChain(EntryFields entry) =>
        entry.Kind is "service-router" or "service-splitter" or "service-resolver";

    internal static (string Problem, string Help)? FindProblem(EntryFields entry, EntrySet set, Agent agent)
    {
        if (IsInDiscoveryChain(entry))
        {
            var chain = DiscoveryChain.Resolve(set, entry.Text("name"));
            return chain.Problem is null ? null : (chain.Problem, chain.Help);
        }

        return entry.Kind switch
        {
            "ingress-gateway" => FindIngressProblem(entry, set),
            "exported-services" => FindExportProblem(entry, set, agent),
            "service-intentions" => FindIntentionsProblem(entry, set, agent),
            "proxy-defaults" or "service-defaults" => FindPermissiveProblem(entry, set),
            _ => null,
        };
    }

    private static (string Problem, string Help)? FindPermissiveProblem(EntryFields entry, EntrySet set)
    {
        const string Problem = "the mesh doesn't allow `mutual_tls_mode: permissive`";
        const string Key = "allow_enabling_permissive_mutual_tls";
        if (entry.Text("mutual_tls_mode") != "permissive")
            return null;
        if (!set.IsMissing("mesh", "mesh") && set.Find("mesh", "mesh")?.Has(Key) is not false)
            return null;
        return set.Find("mesh", "mesh") is null
            ? (Problem, $"Add an entry of the kind `mesh` with `{Key}: true`.")
            : (Problem, $"Set `{Key}: true` in the entry of the kind `mesh`.");
    }

    private static (string Problem, string Help)? FindExportProblem(EntryFields entry, EntrySet set, Agent agent)
    {
        var exportedToPeers = entry.Items("services").Where(s => s.Items("consumers").Any(c => c.Has("peer")));
        foreach (var service in exportedToPeers.Where(s => !EntrySet.IsElsewhere(s)))
        {
            var name = service.Text("name");
            if (set.Find("service-resolver", name) is { } resolver && LeavesDatacenter(resolver, agent.Version))
                return (
                    $"the exported service {name.Truncate()} has a service-resolver that leads out of its datacenter",
                    "Move the redirect or failover to a service-resolver with another name, which you don't export."
                );
        }

        return null;
    }

    private static bool LeavesDatacenter(EntryFields resolver, ConsulVersion version) =>
        resolver.In("redirect").Has("datacenter")
        || (resolver.In("redirect").Has("peer") && version.Has(Feature.ExportsStayLocal))
        || resolver.In("failover").In("*").Has("datacenters");

    private static string? OtherGateway(EntryFields entry) =>
        entry.Kind switch
        {
            "ingress-gateway" => "terminating-gateway",
            "terminating-gateway" => "ingress-gateway",
            _ => null,
        };

    private static (string Problem, string Help)? FindIngressProblem(EntryFields entry, EntrySet set)
    {
        foreach (var listener in entry.Items("listeners"))
        {
            var expected = listener.Text("protocol") is { Length: > 0 } protocol ? protocol.ToLowerInvariant() : "tcp";
            foreach (var service in listener.Items("services"))
            {
                if (service.Text("name") is "" or "*" || EntrySet.IsElsewhere(service))
                    continue;
                if (DiscoveryChain.Resolve(set, service.Text("name")).Protocol is { } actual && actual != expected)
                    return (
                        $"the service {service.Text("name").Truncate()} uses the protocol "
                            + $"{actual.Truncate()}, but the gateway's listener uses {expected.Truncate()}",
                        actual == "tcp"
                            ? set.ProtocolHelp(service.Text("name"), expected)
                                + " Otherwise, set `protocol: tcp` for the listener."
                            : $"Set `protocol: {actual.Truncate()}` for the listener."
                    );
            }
        }

        return null;
    }

    private static (string Problem, string Help)? FindIntentionsProblem(EntryFields entry, EntrySet set, Agent agent)
    {
        if (agent.IsServer && !agent.Mesh.IsOn)
            return ("intentions need the service mesh, which is off", "Set `connect.enabled: true` for the servers.");
        var permissions = entry.Items("sources").SelectMany(s => s.Items("permissions"));
        foreach (var provider in permissions.Prepend(entry).SelectMany(p => p.In("jwt").Items("providers")))
            if (set.IsMissing("jwt-provider", provider.Text("name")))
                return ($"there is no jwt-provider {provider.Text("name").Truncate()}", "Add it before this entry.");
        var name = entry.Text("name");
        if (name == "*" || !entry.Items("sources").Any(source => source.Has("permissions")))
            return null;
        if (DiscoveryChain.Resolve(set, name).Protocol is not { } protocol || DiscoveryChain.IsHttp(protocol))
            return null;
        return (
            $"the service {name.Truncate()} uses the protocol {protocol.Truncate()}, but "
                + $"permissions work only with http, http2 and grpc",
            set.ProtocolHelp(name, "http")
        );
    }
}
