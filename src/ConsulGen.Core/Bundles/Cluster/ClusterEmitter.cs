using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// <c>cluster/&lt;datacenter&gt;/</c>: what lives in Consul itself. The playbook compares it with the cluster, and
/// writes what differs. The secrets of tokens are in the directory of <c>consulgen secrets</c>.
/// </summary>
internal sealed class ClusterEmitter : ITopologyEmitter
{
    public IEnumerable<BundleFile> Emit(Topology topology) =>
        [.. topology.RequiredSecrets.Clusters.Where(HasAcl).SelectMany(EmitAcl), .. EmitOthers(topology)];

    /// <summary>Whether <see cref="Emit"/> writes any file. It avoids rendering the long list of tokens.</summary>
    public static bool HasFiles(Topology topology) =>
        topology.RequiredSecrets.Clusters.Any(HasAcl) || EmitOthers(topology).Length > 0;

    private static bool HasAcl(ClusterSecrets cluster) =>
        cluster.Acl is { } acl && (!acl.IsEmpty || cluster.ManagementToken is not null);

    private static BundleFile[] EmitOthers(Topology topology) =>
        [
            .. EmitEntries(topology),
            .. EmitServices(topology),
            .. topology.KvPairs.GroupBy(pair => pair.Datacenter).Select(EmitKeys),
            .. topology.PreparedQueries.GroupBy(query => query.Datacenter).Select(EmitQueries),
            .. PeeringSide.Find(topology).GroupBy(peering => peering.Local.Name).Select(EmitPeerings),
        ];

    private static IEnumerable<BundleFile> EmitAcl(ClusterSecrets cluster)
    {
        var acl = cluster.Acl!;
        foreach (var policy in acl.Policies)
            yield return new BundleFile(
                $"cluster/{acl.Primary}/policies/{policy.Name}.hcl",
                $"# {GeneratedComment.Text}\n{policy.Rules}"
            );
        var owners = ObjectOwners.FindPolicyOwners(acl);
        var policies = acl.Policies.Select(p =>
            (p.Name, (JsonNode?)ObjectTexts.Describe(p, owners.GetValueOrDefault(p.Name)))
        );
        var definitions = acl.Definitions;
        var declared = definitions.ApiTokens.Select(t => t.Name).ToHashSet();
        var tokens = acl.Tokens.Select(t => (t.Name, (JsonNode?)ObjectTexts.Describe(t, declared.Contains(t.Name))));
        List<(string, string)> parts = [("policies", JsonLines.Format(policies)), ("tokens", JsonLines.Format(tokens))];
        var roles = definitions.Roles.Select(r => (r.Name, (JsonNode?)ObjectTexts.Describe(r)));
        if (!definitions.Roles.IsEmpty)
            parts.Add(("roles", JsonLines.Format(roles)));
        if (definitions.Anonymous is { } anonymous)
            parts.Add(("anonymous", JsonLines.Format(ObjectTexts.Describe(anonymous).Select(e => (e.Key, e.Value)))));
        yield return new BundleFile($"cluster/{acl.Primary}/acl.json", JsonLines.Write(parts));
        foreach (var (datacenter, name, _, body) in definitions.AuthMethods)
            yield return new BundleFile($"cluster/{datacenter}/auth-methods/{name}.json", JsonWriter.Write(body));
    }

    private static IEnumerable<BundleFile> EmitEntries(Topology topology) =>
        from datacenter in topology.ConfigEntries.IsEmpty ? [] : PrimaryDatacenter.FindAuthoritative(topology)
        from file in topology.EntriesIn(datacenter.Name).GroupBy(FileOf, StringComparer.OrdinalIgnoreCase)
        select new BundleFile(
            $"cluster/{datacenter.Name}/config/{file.Key}.json",
            new Content(ObjectTexts.Write(file.First()))
        );

    private static IEnumerable<BundleFile> EmitServices(Topology topology) =>
        from datacenter in topology.Datacenters
        from external in datacenter.External.DistinctBy(s => (s.Agent.Name, s.Service.Id.ToLowerInvariant()))
        select new BundleFile(
            $"cluster/{datacenter.Name}/services/{external.Agent.Name}/{external.Service.Id}.json",
            new Content(ObjectTexts.Write(external))
        );

    private static BundleFile EmitKeys(IGrouping<string, KvPair> pairs)
    {
        var parts =
            from pair in pairs
            group (pair.Key, (Value)ScalarValue.From(pair.Value)) by pair.IsCreatedOnce into part
            select (part.Key ? "once" : "managed", (Value)MapValue.InOrder(part));
        return new BundleFile($"cluster/{pairs.Key}/kv.json", JsonWriter.Write(MapValue.Derived(parts)));
    }

    private static BundleFile EmitQueries(IGrouping<string, PreparedQuery> queries) =>
        new(
            $"cluster/{queries.Key}/queries.json",
            JsonWriter.Write(MapValue.InOrder(queries.Select(query => (query.Name, (Value)query.ToApi()))))
        );

    private static BundleFile EmitPeerings(IGrouping<string, PeeringSide> sides) =>
        new(
            $"cluster/{sides.Key}/peerings.json",
            JsonWriter.Write(MapValue.InOrder(sides.Select(p => (p.Peer.Name, (Value)(p.Dials ? "dial" : "accept")))))
        );

    /// <summary>The entry's file name. Such names sort in the order in which Consul accepts the entries.</summary>
    private static string FileOf(ConfigEntry entry)
    {
        var name = entry.Name.Length == 0 ? entry.Kind : $"{entry.Kind}-{entry.Name}";
        return $"{entry.Order}-{Slug.CreateCaseSafe(name + string.Concat(Tenancy.Options(entry.Body)))}";
    }
}
