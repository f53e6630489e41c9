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
        hosts = [.. hosts.Select(WriteDefaultPolicy)];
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

        top.InsertRange(afterConsul, ListDeclined(hosts).Select(key => (key, (Value)ScalarValue.From(false))));
        if (UsesGivenTokens(hosts))
            top.Insert(afterConsul, ("acl", DescribeGivenTokens(hosts)));
        if (!secrets.IsEmpty)
            top.Insert(afterConsul, ("secrets", secrets));
        if (hosts.Any(h => h.Found.Host is null))
            top.Insert(0, ("imported", ScalarValue.From(true)));
        return (MapValue)WithSecretReferences(MapValue.InOrder(top.Prepend(("consulgen", ScalarValue.From(1)))));
    }

    public static string NameOf(Federation federation) =>
        federation == Federation.MeshGateways ? "mesh_gateways" : federation.ToString().ToLowerInvariant();

    /// <summary>Whether the inventory will need a management token that the files don't have.</summary>
    public static bool LacksManagementToken(ImmutableArray<ImportedHost> hosts) =>
        hosts.Any(host => HasAcls(host.Agent))
        && !UsesGivenTokens(hosts)
        && hosts.Select(host => host.Agent).All(config =>
            (config.At("acl", "tokens", "initial_management") ?? config.At("acl", "tokens", "master")) is null
            && config["acl_master_token"] is null
        );

    /// <summary>Whether the files show only clients of another team's cluster, each with its token.</summary>
    private static bool UsesGivenTokens(ImmutableArray<ImportedHost> hosts) =>
        hosts.All(host =>
            host is { IsServer: false, Found: { Host: null, Facts.IsEmpty: true } }
            && HasAcls(host.Agent)
            && host.Agent.At("acl", "tokens", "agent") is not null
        );

    /// <summary>The block <c>acl</c> has other defaults than Consul, so this writes Consul's own.</summary>
    private static MapValue DescribeGivenTokens(ImmutableArray<ImportedHost> hosts)
    {
        // Without `tokens: null`, the agents would get further tokens, such as one for DNS.
        List<(string, Value)> entries = [("issue_tokens", false), ("tokens", new ScalarValue(ScalarKind.Null, "null"))];
        if (hosts.Any(host => host.Agent.At("acl", "default_policy") is null))
            entries.Add(("default_policy", "allow"));
        if (hosts.Any(host => host.Agent.Map("acl").Flag("enable_token_persistence") is not true))
            entries.Add(("enable_token_persistence", false));
        return MapValue.InOrder(entries);
    }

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

    /// <summary>The safeguards that the cluster runs without, and about which an inventory must decide.</summary>
    private static IEnumerable<string> ListDeclined(ImmutableArray<ImportedHost> hosts)
    {
        if (!hosts.Any(host => HasAcls(host.Agent)))
        {
            yield return "acl";
            yield break;
        }

        // With auto_config, a client gets both from the servers.
        var configured = hosts.RemoveAll(host => host.Agent.Map("auto_config").Flag("enabled") is true);
        if (configured.Any(host => host.Agent["encrypt"] is null))
            yield return "gossip";
        if (configured.Any(host => Assumptions.KeepCertificates(host.Agent).IsEmpty))
            yield return "tls";
    }

    /// <summary>Writes Consul's default, <c>allow</c>, for a server that has ACLs without a default policy.</summary>
    private static ImportedHost WriteDefaultPolicy(ImportedHost host)
    {
        var config = host.Agent;
        if (!HasAcls(config) || (config.At("acl", "default_policy") ?? config["acl_default_policy"]) is not null)
            return host;
        var allow = ScalarValue.From("allow");
        var policy = config["acl"] is null
            ? MapValue.Derived(("acl_default_policy", allow))
            : MapValue.Derived(("acl", MapValue.Derived(("default_policy", allow))));
        return host.IsServer ? host with { Agent = Merge.Maps(config, policy) } : host;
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
