using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Reports settings that agents must share, but don't. The settings of gossip and TLS have their own rules.
/// </summary>
internal sealed class AgentSettingsDiffer : LintRule
{
    /// <param name="Meaning">The effective value, from any of the setting's keys.</param>
    private sealed record Setting(string Path, Func<Agent, string> Meaning, string Consequence)
    {
        /// <summary>The written value; null for a default.</summary>
        public Func<Agent, Value?> Value { get; init; } = agent => agent.Config.At(Path.Split('.'));

        /// <summary>Whether an agent must agree with a server.</summary>
        public Func<Agent, Agent, bool> AppliesTo { get; init; } = (agent, _) => agent.IsServer;

        /// <summary>Must also be the same in datacenters that are joined over the WAN.</summary>
        public bool IsSharedOverWan { get; init; }
    }

    private const string RightsDiffer = "One server can allow a request that another server denies.";
    private const string KeyListPolicy = "enable_key_list_policy";
    private const string IntentionPolicy = "default_intention_policy";

    private static readonly Setting DefaultPolicy = new(
        "acl.default_policy",
        a => a.Acl.DefaultPolicy?.ToString() ?? "allow",
        RightsDiffer
    )
    {
        Value = a => a.Acl.DefaultPolicy,
        IsSharedOverWan = true,
    };

    private static readonly ImmutableArray<Setting> Settings =
    [
        DefaultPolicy,
        // Tried with 1.8.4 and 1.10.11. api-without-acl and acl-off report a client that allows.
        DefaultPolicy with
        {
            Consequence = "Without a token, Prometheus can't read this client's metrics, and services can't register.",
            AppliesTo = (agent, server) => agent is { IsServer: false, Acl.DeniesByDefault: true } && server.Acl.IsOn,
            IsSharedOverWan = false,
        },
        // The server that answers decides (agent/consul/kvs_endpoint.go).
        new(
            "acl.enable_key_list_policy",
            a => FormatFlag(a.Config.Map("acl").Flag(KeyListPolicy) ?? a.Config.Flag($"acl_{KeyListPolicy}")),
            RightsDiffer
        )
        {
            Value = a => a.Config.At("acl", KeyListPolicy) ?? a.Config[$"acl_{KeyListPolicy}"],
        },
        // agent/consul/leader.go.
        new(
            "acl.enable_token_replication",
            a => FormatFlag(a.Acl.ReplicatesTokens),
            "Tokens stop replicating while the leader is a server with `false`."
        )
        {
            Value = a => a.Config.At("acl", "enable_token_replication") ?? a.Config["enable_acl_replication"],
            AppliesTo = (agent, _) => agent is { IsServer: true, Acl.IsInPrimary: false },
        },
        // agent-without-acl and acl-not-enabled report clients.
        new("acl.enabled", a => FormatFlag(a.Acl.IsOn), RightsDiffer)
        {
            Value = a => a.Config.At("acl", "enabled") ?? a.Config["acl_datacenter"],
            IsSharedOverWan = true,
        },
        new(
            "connect.enabled",
            a => FormatFlag(a.Mesh.IsOn),
            "The service mesh gets no certificates while the leader is a server with `false`."
        )
        {
            Value = a =>
                a.Config.At("connect", "enabled")
                ?? (
                    a.Config.Map("auto_encrypt").Flag("allow_tls") is true
                        ? a.Config.At("auto_encrypt", "allow_tls")
                        : null
                ),
        },
        // Without this key, the rows for acl.default_policy report the cause.
        new(
            IntentionPolicy,
            a => a.Mesh.AllowsCallsByDefault ? "allow" : "deny",
            "Each agent decides for its own proxies whether they accept calls without an intention."
        )
        {
            AppliesTo = (agent, server) =>
                (agent.IsServer || agent.Mesh.HasServices)
                && (agent.Config[IntentionPolicy] ?? server.Config[IntentionPolicy]) is not null,
        },
        new("domain", DnsService.DomainOf, "A DNS name that works on one agent fails on another.")
        {
            AppliesTo = (agent, _) => agent.IsServer || agent.Ports.Dns.IsOpen,
            IsSharedOverWan = true,
        },
        // agent/rpc/peering/service.go.
        new("peering.enabled", a => FormatFlag(a.Mesh.AllowsPeering), "Servers with `false` reject requests of peers."),
        // Consul's documentation of the key. A client can leave it out, and no key sets only it before 1.4.0.
        new(
            "primary_datacenter",
            a => a.Acl.Primary,
            "Each primary datacenter has its own ACLs, so tokens from one don't work in the other."
        )
        {
            Value = a => a.Acl.PrimaryValue,
            AppliesTo = (agent, server) =>
                agent.IsServer
                    ? agent.Datacenter == server.Datacenter
                        || agent.Acl.IsOn
                        || agent.Version.Has(Feature.PrimaryDatacenterKey)
                    : agent.Acl.NamedPrimary is not null,
            IsSharedOverWan = true,
        },
    ];

    public override void Check(Topology topology, Report report)
    {
        var clients = topology.DistinctAgents.Where(a => !a.IsServer).ToLookup(a => a.Datacenter);
        foreach (var setting in Settings)
        {
            var representatives = new List<Agent>();
            foreach (var datacenter in topology.Datacenters)
            {
                var servers = datacenter.Servers.Where(HasKnownValue).ToList();
                Compare(servers, clients[datacenter.Name].Where(HasKnownValue), setting, report);
                if (Majority.Representative(servers.Where(WanJoins.IsJoined), setting.Meaning) is { } server)
                    representatives.Add(server);
            }

            if (setting.IsSharedOverWan)
                Compare(representatives, [], setting, report);

            // An unwritten value is unknown for an unmanaged agent, and for a client that gets its settings from the
            // servers with auto_config.
            bool HasKnownValue(Agent agent) =>
                (agent.IsManaged && !agent.Automatic.RequestsConfiguration) || setting.Value(agent) is not null;
        }
    }

    /// <summary>Reports each value that differs from that of most servers, once.</summary>
    private static void Compare(List<Agent> servers, IEnumerable<Agent> clients, Setting setting, Report report)
    {
        if (Majority.Groups(servers, setting.Meaning).FirstOrDefault() is not { } majority)
            return;
        var differences =
            from agent in servers.Concat(clients)
            where setting.AppliesTo(agent, majority.First()) && setting.Meaning(agent) != majority.Key
            let server = majority.FirstOrDefault(s => IsComparable(agent, s))
            where server is not null
            select (Agent: agent, Server: server);
        foreach (var alike in differences.GroupBy(d => (d.Agent.IsServer, setting.Meaning(d.Agent))))
        {
            var (agent, server) = alike.First();
            var span = agent.SpanOf(setting.Value(agent));
            var other = server.SpanOf(setting.Value(server));
            // If no server sets the key, each defaults to its own datacenter. That case gets a message of its own.
            if (setting.Path == "primary_datacenter" && agent.IsServer && servers.All(s => setting.Value(s) is null))
            {
                report(
                    span,
                    "Each datacenter is its own primary, because no server sets `primary_datacenter`. They share "
                        + "neither ACLs nor the CA of the service mesh.",
                    "For a new cluster, set it to the same value on all servers. In a running one, that replaces "
                        + "the CA and ACLs of the other datacenters, so you may prefer to ignore this finding.",
                    condition: "no-primary"
                );
                return;
            }

            var isOverWan = agent.Datacenter != server.Datacenter;
            report.ForHosts(
                alike.Select(difference => difference.Agent),
                one => one.SpanOf(setting.Value(one)),
                hosts => $"Agents disagree about `{setting.Path}`. {Describe(hosts.First, isOverWan)}, but "
                    + $"{Describe(server, isOverWan)}{(other == span ? "" : $" (see {other.Describe(span)})")}. "
                    + $"{setting.Consequence}",
                $"Set `{setting.Path}` to the same value on "
                    + $"{(agent.IsServer ? "all servers" : "servers and clients")}.",
                condition: setting.Path
            );
        }

        // Defaults can differ between versions during an upgrade, so across versions, only written values count.
        bool IsComparable(Agent agent, Agent server) =>
            agent.Version == server.Version || (setting.Value(agent) is not null && setting.Value(server) is not null);

        string Describe(Agent agent, bool isOverWan) =>
            $"{(isOverWan ? $"{agent.Datacenter}'s server " : "")}{agent.Name} "
            + $"{(setting.Value(agent) is null ? "defaults to" : "has")} `{setting.Meaning(agent).Truncate()}`";
    }

    private static string FormatFlag(bool? isOn) => isOn is true ? "true" : "false";
}
