using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <remarks>Source: Consul's documentation "Security model".</remarks>
internal sealed class ProtectionRemoved : RiskRule
{
    private const string Help = "Keep the old setting. If you don't need this protection, accept this risk in `risks`.";

    private static readonly ImmutableArray<Protection> Protections =
    [
        // acl-loosened reports servers that disable ACLs.
        new(
            ["acl", "acl_default_policy"],
            (old, next) => old.Acl.DeniesByDefault && !next.Acl.DeniesByDefault && (next.Acl.IsOn || !next.IsServer),
            "allow every request that no ACL rule denies, even without a token."
        )
        {
            ForClients = "allow requests to the agent's own endpoints without a token, such as to remove a service.",
            ForServers = Severity.Error,
            InnerKeys = ["default_policy", "enabled"],
        },
        new(
            ["acl.down_policy", "acl_down_policy"],
            Gains(a => (a.Config.Map("acl").Text("down_policy") ?? a.Config.Text("acl_down_policy")) == "allow"),
            "allow every request while the servers can't check its token."
        )
        {
            ForClients = "allow every request to the agent's own endpoints while the servers can't check its token.",
        },
        new(
            ["acl.enable_key_list_policy"],
            Loses(a => a.Config.Map("acl").Flag("enable_key_list_policy") is true),
            "let each token that can read a key prefix list it too."
        ),
        new(
            ["default_intention_policy"],
            (old, next) =>
                old.Acl.DeniesByDefault == next.Acl.DeniesByDefault
                && !old.Mesh.AllowsCallsByDefault
                && next.Mesh.AllowsCallsByDefault,
            "allow each connection in the mesh that no intention denies."
        ),
        new(["encrypt_verify_incoming", "encrypt"], Loses(a => a.Gossip.VerifiesIncoming), "accept plain gossip."),
        new(["encrypt_verify_outgoing", "encrypt"], Loses(a => a.Gossip.VerifiesOutgoing), "send plain gossip."),
        new(
            ["tls", "verify_incoming", "verify_incoming_rpc"],
            (old, next) => next.IsServer && StopsVerifying(old, next, TlsSettings.Rpc),
            "accept RPC connections without a client certificate."
        )
        {
            InnerKeys = ["verify", "verify_incoming"],
        },
        new(
            ["tls", "verify_incoming", "verify_incoming_https"],
            (old, next) =>
                old.Ports.Https.IsOpen && next.Ports.Https.IsOpen && StopsVerifying(old, next, TlsSettings.Https),
            "accept HTTPS requests without a client certificate."
        )
        {
            InnerKeys = ["verify", "verify_incoming"],
        },
        new(
            ["tls"],
            (old, next) =>
                old.Ports.GrpcTls.IsOpen && next.Ports.GrpcTls.IsOpen && StopsVerifying(old, next, TlsSettings.Grpc),
            "accept gRPC connections without a client certificate."
        )
        {
            InnerKeys = ["verify", "verify_incoming"],
        },
        new(
            ["tls", "verify_outgoing"],
            Loses(a => RpcTls.FromAgent(a).RequiresTls),
            "no longer require TLS for connections to servers."
        )
        {
            InnerKeys = ["verify", "verify_outgoing"],
        },
        new(
            ["tls", "verify_server_hostname"],
            Loses(a => a.Tls.VerifyServerHostname is not null),
            "accept the certificate of any client as that of a server."
        )
        {
            InnerKeys = ["verify", "verify_server_hostname"],
        },
        new(
            ["tls", "tls_min_version"],
            (old, next) => TlsSettings.Interfaces.Any(side => MinorOfTls(next, side) < MinorOfTls(old, side)),
            "accept an older version of TLS."
        )
        {
            InnerKeys = ["tls_min_version"],
        },
        new(
            ["ports.http", "addresses.http", "client_addr"],
            (old, next) => old.Ports.Https.IsOpen && !Listening.IsOpen(old, "http") && Listening.IsOpen(next, "http"),
            "offer the API on the network without TLS."
        ),
        FromFlag("enable_script_checks", true, "run the commands of checks that are registered over the API."),
        FromFlag("disable_remote_exec", false, "run the commands of `consul exec`."),
        FromFlag("enable_debug", true, "offer profiles of the process over the API."),
        FromFlag("disable_kv_key_validation", true, "no longer validate the names of keys."),
        FromFlag("disable_http_unprintable_char_filter", true, "accept URLs with unprintable characters."),
        new(
            ["http_config.block_endpoints"],
            (old, next) => BlockedEndpoints(old).Except(BlockedEndpoints(next)).Any(),
            "answer requests to an endpoint that was blocked."
        ),
        FromAllowList("http_config.allow_write_http_from", "accept writes from any address."),
        FromAllowList("serf_lan_allowed_cidrs", "accept gossip from any address."),
        FromAllowList("serf_wan_allowed_cidrs", "accept WAN gossip from any address."),
        new(
            ["consul.sandbox", "consul.service_manager"],
            Loses(a => a.Install is { Systemd: true, HasSandbox: true }),
            "run without systemd's sandbox."
        ),
        new(["consul.user", "consul.group"], Gains(RunsAsRoot), "run as root."),
        new(
            ["consul"],
            Loses(a => a.Install.Source["sha256"] is not null),
            "get a binary without a pinned checksum."
        ),
        new(
            ["systemd.Service.Restart", "supervisor.autorestart"],
            Gains(a => TurnsOff(a, "systemd.Service.Restart") || TurnsOff(a, "supervisor.autorestart")),
            "stay down after a crash."
        ),
        new(
            ["systemd.Install.WantedBy", "supervisor.autostart"],
            Gains(a => TurnsOff(a, "systemd.Install.WantedBy") || TurnsOff(a, "supervisor.autostart")),
            "stay down after a reboot."
        ),
        new(["services"], Gains(SharesUpstream), "let other machines call an upstream in the name of their service.")
        {
            InnerKeys = ["local_bind_address"],
        },
        new(
            ["backup"],
            Gains(a => a.ActiveBackup?.Dir.Split('/') is ["", "tmp" or "run" or "dev", ..]),
            "save snapshots in a directory that a reboot empties."
        )
        {
            InnerKeys = ["dir"],
        },
        new(["backup"], (old, next) => next.IsServer && LosesBackups(old, next), "save or keep fewer snapshots.")
        {
            InnerKeys = ["every", "keep"],
        },
        new(
            ["backup"],
            (old, next) => old.ActiveBackup is { After.IsEmpty: false } && next.ActiveBackup is { After.IsEmpty: true },
            "no longer run `backup.after`. Snapshots then stay only on the servers."
        ),
    ];

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.acl.down_policy",
            "agent.acl_down_policy",
            "agent.disable_http_unprintable_char_filter",
            "agent.disable_kv_key_validation",
            "agent.disable_remote_exec",
            "agent.enable_debug",
            "agent.enable_script_checks",
            "backup",
            "consul.group",
            "consul.sandbox",
            "consul.user",
            $"secrets.{VipPassword.Name}",
        ];

    /// <summary>
    /// Leaves another backup path or command unjudged, because only the host knows what is behind it. The same goes for
    /// another user that needs more than the files that ConsulGen installs.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change)
    {
        if (difference is { Key: "consul.group" or "consul.user", NewHost: Agent agent })
            return AccountChange.FindUnknown(difference.OldHost as Agent, agent) is null;
        return difference.Key switch
        {
            "backup.after" or $"secrets.{VipPassword.Name}" => difference.New is null,
            "backup.dir" or "backup.textfile_dir" => false,
            "backup.token_file" => difference.Old is null,
            _ => true,
        };
    }

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters.Where(d => d.Old is not null))
            CheckAgents(datacenter, change, report);
        ReportLostChecks(change, report);
        ReportLostVipPassword(change, report);
    }

    private static void CheckAgents(DatacenterChange datacenter, TopologyChange change, Report report)
    {
        var changed = datacenter.Agents.Where(a => a.New?.Datacenter == datacenter.Name && !a.IsSame).ToList();
        foreach (var protection in Protections)
        {
            var gaps = new ProtectionGaps(datacenter, change.Pairs.Hosts, protection);
            var agents = changed.FindAll(agent => gaps.Includes(agent.Agent));
            var hasServers = agents.Exists(agent => agent.Agent.IsServer);
            var consequence = hasServers ? protection.Consequence : protection.ForClients ?? protection.Consequence;
            if (agents.Count > 0)
                report(
                    hasServers ? protection.ForServers : Severity.Warning,
                    agents[0].SpanOf(protection.Keys),
                    $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name} will {consequence}",
                    Help,
                    agents.Select(a => a.Name)
                );
        }
    }

    private static void ReportLostChecks(TopologyChange change, Report report)
    {
        var losses =
            from pair in change.Pairs.Instances
            where pair is { Old.App: null, New.App: null } && pair.New.ListChecks().Count < pair.Old.ListChecks().Count
            where !ServiceSpread.Spreads(pair, change)
            group pair.New! by pair.New!.Name;
        foreach (var instances in losses)
        {
            var user = new ConsulUser(UserKind.Service, instances.Key);
            var hosts = instances.Select(instance => instance.Agent).DistinctBy(agent => agent.BundlePath).ToList();
            report(
                Severity.Warning,
                instances.First().Span,
                $"{user.ToString().Capitalize()} on {PlanText.Describe(hosts, change)} will lose a health check. A "
                    + "failed instance can then count as healthy.",
                Help,
                hosts.Select(host => host.Name),
                users: [user]
            );
        }
    }

    private static void ReportLostVipPassword(TopologyChange change, Report report)
    {
        var hosts = change.LoadBalancers.Where(b => b is { Old.Vip: not null, New.Vip: not null }).ToList();
        if (hosts.Count > 0 && VipPassword.FileOf(change.Old) is not null && VipPassword.FileOf(change.New) is null)
            report(
                Severity.Warning,
                hosts[0].Balancer.Vip!.Span,
                $"keepalived on {PlanText.Describe(hosts.Select(host => host.Balancer), change)} will accept "
                    + $"advertisements without a password, because `secrets.{VipPassword.Name}` is no longer a file. "
                    + "Until all of them have changed, several can hold the address.",
                Help,
                hosts.Select(host => host.Balancer.Name)
            );
    }

    private static Func<Agent, Agent, bool> Loses(Func<Agent, bool> has) => (old, next) => has(old) && !has(next);

    private static Func<Agent, Agent, bool> Gains(Func<Agent, bool> has) => (old, next) => !has(old) && has(next);

    private static Protection FromFlag(string key, bool unsafeValue, string consequence) =>
        new([key], Gains(agent => agent.Config.Flag(key) == unsafeValue), consequence);

    private static Protection FromAllowList(string key, string consequence)
    {
        var path = new KeyPath(key).Names;
        return new([key], Loses(agent => agent.Config.At(path) is ListValue { Items.IsEmpty: false }), consequence);
    }

    private static bool StopsVerifying(Agent old, Agent next, string side) =>
        old.Tls.VerifyIncoming(side) is not null && next.Tls.VerifyIncoming(side) is null;

    /// <summary>The last digit of <c>tls12</c> or <c>TLSv1_2</c>.</summary>
    private static char MinorOfTls(Agent agent, string side)
    {
        var last = $"{agent.Tls.Find(side, "tls_min_version")?.Value}".LastOrDefault();
        if (char.IsAsciiDigit(last))
            return last;
        return DefaultChanges.All.First(change => change.Key == "tls_min_version").In(agent.Version)[^1];
    }

    private static IEnumerable<string> BlockedEndpoints(Agent agent) =>
        agent.Config.At("http_config", "block_endpoints").ListItems<ScalarValue>().Select(item => item.Text);

    /// <summary>Whether an override removes a directive of the service manager, or says no with it.</summary>
    private static bool TurnsOff(Agent agent, string key)
    {
        if (new KeyPath(key).FindIn(agent.Settings) is not { } value)
            return false;
        // Without the directive, systemd does nothing, whereas supervisor has the same default as ConsulGen.
        if (value.HoldsNull || value.Texts().All(text => text == ""))
            return agent.Install.Systemd;
        return value.Texts().Last().ToLowerInvariant() is "0" or "false" or "no" or "off" or "on-success";
    }

    private static bool RunsAsRoot(Agent agent) => agent.Install.User == "root" || agent.Install.Group == "root";

    private static bool SharesUpstream(Agent agent) =>
        !agent.AllServices.SelectMany(s => DefinitionKeys.UpstreamsOf(s.Definition)).All(UpstreamChanged.IsLocal);

    /// <summary>Whether backups stop, become less than half as frequent, or reach back less than half as far.</summary>
    private static bool LosesBackups(Agent old, Agent next)
    {
        if (old.ActiveBackup is not { } before)
            return false;
        return next.ActiveBackup is not { } after
            || after.EveryMinutes > 2 * before.EveryMinutes
            || 2L * after.EveryMinutes * after.Keep < (long)before.EveryMinutes * before.Keep;
    }
}
