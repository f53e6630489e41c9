using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Writes the inventory of imported hosts.</summary>
internal static class InventoryWriter
{
    /// <param name="secrets">The inventory's block with this name.</param>
    public static MapValue Create(ImmutableArray<ImportedHost> hosts, Federation federation, MapValue secrets)
    {
        var agents = DerivedValues.Without(hosts, federation);
        var levels = HostPlaceholders.In(hosts, [.. hosts.Select((host, i) => Level(host, agents[i]))]);
        var top = new List<(string Key, Value Value)>(InventoryTree.Create(hosts, levels));
        var afterConsul = top.FindIndex(b => b.Key == "consul") + 1;
        if (federation != Federation.Wan)
            top.Insert(afterConsul, ("federation", ScalarValue.From(NameOf(federation))));
        if (hosts.Where(h => h.IsServer).GroupBy(h => h.Datacenter).Any(s => HasEvenVoters([.. s])))
        {
            var reason = ScalarValue.From("the imported cluster already runs with these servers");
            var ignore = MapValue.InOrder(("even-server-count", reason));
            top.Insert(afterConsul, ("lint", MapValue.InOrder(("ignore", ignore))));
        }

        if (!hosts.Any(host => HasAcls(host.Agent)))
            top.Insert(afterConsul, ("acl", ScalarValue.From(false)));
        if (!secrets.IsEmpty)
            top.Insert(afterConsul, ("secrets", secrets));
        if (hosts.Any(h => h.Found.Host is null))
            top.Insert(0, ("imported", ScalarValue.From(true)));
        return (MapValue)WithSecretReferences(MapValue.InOrder(top.Prepend(("consulgen", ScalarValue.From(1)))));
    }

    public static string NameOf(Federation federation) =>
        federation == Federation.MeshGateways ? "mesh_gateways" : federation.ToString().ToLowerInvariant();

    /// <summary>
    /// Whether the number of voters is even. False if servers are missing from the import, or if some may not vote.
    /// </summary>
    private static bool HasEvenVoters(List<ImportedHost> servers)
    {
        var someAreMissing = servers.Exists(server => server.Agent.Number("bootstrap_expect") > servers.Count);
        return servers.Count % 2 == 0 && !someAreMissing && !servers.Exists(server => MayNotVote(server.Agent));

        static bool MayNotVote(MapValue config) =>
            Voters.IsMarked(config) || config.At("autopilot", "redundancy_zone_tag") is not null;
    }

    private static bool HasAcls(MapValue config) =>
        config.Map("acl").Flag("enabled") is true || DefinitionKeys.IsSet(config, "acl_datacenter");

    private static MapValue Level(ImportedHost host, MapValue agent)
    {
        (string Key, Value Value)[] blocks =
        [
            ("agent", EscapedPlaceholders.Escape(agent)),
            ("consul", host.Consul),
            ("environment", EscapedPlaceholders.Escape(host.Environment)),
            ("services", EscapedPlaceholders.Escape(host.Services)),
            ("supervisor", EscapedPlaceholders.Escape(host.Supervisor)),
            ("systemd", EscapedPlaceholders.Escape(host.Systemd)),
            ("tls", host.Tls),
        ];
        return MapValue.Derived(blocks.Where(block => block.Value is MapValue { IsEmpty: false }));
    }

    /// <summary>Secret references in the inventory's form.</summary>
    private static Value WithSecretReferences(Value value) =>
        value switch
        {
            SecretValue secret => MapValue.InOrder(("secret", ScalarValue.From(secret.Name))),
            ListValue { HoldsSecret: true } list => new ListValue([.. list.Items.Select(WithSecretReferences)]),
            MapValue { HoldsSecret: true } map => map.Select(e => WithSecretReferences(e.Value)),
            _ => value,
        };
}
