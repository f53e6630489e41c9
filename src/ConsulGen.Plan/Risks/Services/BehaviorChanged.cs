using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports changed settings that take something away from applications. Source: Consul's documentation "Agent
/// configuration", under each key.
/// </summary>
internal sealed class BehaviorChanged : RiskRule
{
    /// <param name="Keys">One of these keys, or a key below them, changes.</param>
    /// <param name="Applies">Gets the old and the new agent.</param>
    /// <param name="Consequence">Continues "3 agents in dc1 will".</param>
    private sealed record Loss(string[] Keys, Func<Agent, Agent, bool> Applies, string Consequence, string Help);

    private static readonly ImmutableArray<string> ProgramPorts = ["http", "https", "dns"];

    private static readonly ImmutableArray<Loss> Losses =
    [
        new(
            ["recursors"],
            (old, next) => Texts(old, "recursors").Any() && !Texts(next, "recursors").Any(),
            "no longer resolve names outside Consul. This includes services whose address is a host name.",
            "First let programs ask another resolver for these names."
        ),
        new(
            ["alt_domain"],
            (old, next) => DnsService.DomainsOf(old) is [_, var second] && !DnsService.DomainsOf(next).Contains(second),
            "no longer answer DNS queries for the old `alt_domain`.",
            "First move all programs and DNS forwarders to a domain that stays."
        ),
        new(
            ["dns_forward"],
            (old, next) => old.Resolver is not null && next.DnsForward is null,
            "no longer get queries from the host's resolver. Local programs then can't resolve Consul's names.",
            "First set up another way to forward these names."
        ),
        new(
            ["watches"],
            (old, next) => CountWatches(next) < CountWatches(old),
            "lose a watch, whose handler then no longer runs.",
            "Check that nothing depends on the handler. A list of watches replaces an inherited one."
        ),
        new(
            ["dns_config.only_passing"],
            (_, next) => next.Config.Map("dns_config").Flag("only_passing") is true,
            "leave instances with a warning out of DNS answers. A warning of a node check hides all its services.",
            "First fix the checks that `/v1/health/state/warning` lists."
        ),
        new(
            ["dns_config.only_passing"],
            (old, _) => old.Config.Map("dns_config").Flag("only_passing") is true,
            "return instances with a warning in DNS answers, such as a replica whose check for the primary warns.",
            "First check that the instances in `/v1/health/state/warning` can take requests."
        ),
        new(
            ["dns_config.allow_stale"],
            (_, next) => next.Config.Map("dns_config").Flag("allow_stale") is false,
            "send all DNS queries to the leader. Lookups then fail while there is no leader.",
            "Keep `allow_stale: true`, unless an outdated answer is worse than none."
        ),
        new(
            ["translate_wan_addrs"],
            (old, _) => old.Config.Flag("translate_wan_addrs") is true,
            "return LAN addresses for services in other datacenters.",
            "First check that programs can reach these addresses."
        ),
        // Tried with 1.18.2.
        new(
            ["enable_script_checks"],
            (old, _) => old.Config.Flag("enable_script_checks") is true,
            "drop script checks that were registered over the API. Their services stay, and count as healthy.",
            "First move these checks to the inventory, or replace them with HTTP, TCP or TTL checks."
        ),
        new(
            ["limits.http_max_conns_per_client"],
            (old, next) => IsLowered("limits.http_max_conns_per_client", old, next),
            "accept fewer HTTP connections from one address. Vault, Nomad and consul-template open many.",
            "First count the connections of your busiest program, for example with `ss -tn`."
        ),
        new(
            ["limits.kv_max_value_size"],
            (old, next) => IsLowered("limits.kv_max_value_size", old, next),
            "reject KV values above a lower limit. Programs then can't update large values that exist.",
            "First check the size of your largest values."
        ),
        new(
            ["session_ttl_min"],
            (old, next) => next.IsServer && IsRaised("session_ttl_min", old, next),
            "reject sessions with a short TTL. Programs that use such sessions, such as Vault and Patroni, then can't "
                + "get their locks.",
            "First raise the session TTL of these programs."
        ),
        new(
            ["http_config.block_endpoints"],
            (old, next) =>
                Texts(next, "http_config", "block_endpoints")
                    .Except(Texts(old, "http_config", "block_endpoints"))
                    .Any(),
            "answer 403 for each path that begins with a newly blocked endpoint.",
            "First set `log_level: debug`, and look for requests to these paths."
        ),
        new(
            ["http_config.allow_write_http_from"],
            (old, next) =>
                Texts(next, "http_config", "allow_write_http_from").Any()
                && !Texts(old, "http_config", "allow_write_http_from").Any(),
            "deny writes from other networks, including registrations, sessions and updates of TTL checks.",
            "First set `log_level: debug`, and check from which addresses programs write."
        ),
        new(
            ["tls", "tls_min_version"],
            (old, next) => old.Ports.Https.IsOpen && !RequiresTls13(old) && RequiresTls13(next),
            "reject HTTPS clients that don't support TLS 1.3.",
            "First upgrade these clients."
        ),
        new(
            ["firewall"],
            (old, next) =>
                old.Firewall is null
                && next.Firewall is { } firewall
                && ProgramPorts.Any(p =>
                    Listening.IsOpen(old, p) && Listening.IsOpen(next, p) && !firewall.Allowed.Any(a => a.Port == p)
                ),
            "block API and DNS requests from machines that the inventory doesn't know, and from containers.",
            "Add the networks of these callers to `firewall.allow`."
        ),
        // Agents and services without any token are reported by tokens-removed.
        new(
            ["acl.tokens.default", "acl_token"],
            (old, next) =>
                old.Acl is { DeniesByDefault: true, HasDefaultToken: true }
                && next.Acl is { DeniesByDefault: true, HasDefaultToken: false, HasToken: true }
                && !next.Acl.HasServicesWithoutToken,
            "lose their default token. API requests without a token, such as those of `consul members`, are then "
                + "denied or get empty results.",
            "First give each program its own token. Or set `acl.tokens.default` to your own token with the same rights."
        ),
        new(
            ["acl.tokens.dns", "acl.tokens.default", "acl_token"],
            (old, next) =>
                old.Acl is { DeniesByDefault: true, HasDnsToken: true }
                && next.Acl is { DeniesByDefault: true, HasDnsToken: false, HasToken: true },
            "lose the ACL token for DNS. All lookups then return NXDOMAIN, unless the anonymous token can read nodes "
                + "and services.",
            "Keep a token that can read nodes and services."
        ),
        new(
            ["acl.enable_key_list_policy", "acl_enable_key_list_policy"],
            (old, next) => next.IsServer && old.Acl.IsOn && !old.Acl.ChecksKeyLists && next.Acl.ChecksKeyLists,
            "deny recursive KV reads to tokens that have only `read`.",
            "First change `read` to `list` in the `key_prefix` rules of these tokens."
        ),
        new(
            ["telemetry.disable_hostname", "telemetry.metrics_prefix"],
            (old, _) => old.Metrics.AreForPrometheus || old.Metrics.AreSent,
            "report metrics under other names. Dashboards and alerts with the old names get no data.",
            "Change your dashboards and alerts at the same time."
        ),
    ];

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.acl.enable_key_list_policy",
            "agent.acl.tokens.dns",
            "agent.acl_enable_key_list_policy",
            "agent.dns_config.allow_stale",
            "agent.dns_config.only_passing",
            "agent.http_config.block_endpoints",
            "agent.recursors",
            "agent.session_ttl_min",
            "agent.telemetry.disable_hostname",
            "agent.telemetry.metrics_prefix",
            "agent.translate_wan_addrs",
            "agent.watches",
            "dns_forward",
        ];

    /// <summary>
    /// Leaves a removed recursor unjudged, because the inventory doesn't show whether the others answer. The same
    /// goes for another resolver, which the host may not use.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.Key switch
        {
            "agent.recursors" => !difference.RemovedTexts.Any(),
            "agent.watches" => difference.ChangesOnlyOrder,
            "dns_forward" => difference.Old is null || difference.New is null,
            _ => base.Judges(difference, change),
        };

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
            foreach (var loss in Losses)
            {
                var agents = change.Pairs.AgentsIn(datacenter).Where(a => Affects(loss, a)).ToList();

                // The rule lookup-broken already reports the hosts whose declared look-ups lose DNS.
                if (loss.Keys is ["dns_forward"])
                    agents.RemoveAll(agent => change.Pairs.LosesDns(agent.Agent));
                // The rule monitoring-removed reports the end of metrics, which matters more than their names.
                if (loss.Keys is ["telemetry.disable_hostname", ..])
                    agents.RemoveAll(agent => MonitoringRemoved.EndsScraping(change, agent));
                if (agents is [var first, ..])
                    report(
                        Severity.Warning,
                        first.SpanOf(loss.Keys),
                        $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name} will {loss.Consequence}",
                        loss.Help,
                        agents.Select(a => a.Name),
                        datacenter: datacenter.Name
                    );
            }
    }

    private static bool Affects(Loss loss, AgentChange agent)
    {
        if (agent is not { Keys.IsEmpty: false, Old: { } old, New: { } next })
            return false;

        // An agent counts as the same if only its firewall changes, so that key is an exception.
        var canMatter = !agent.IsSame || loss.Keys is ["firewall"];
        return canMatter && HasChange(agent, loss.Keys) && loss.Applies(old, next);
    }

    private static bool HasChange(AgentChange agent, string[] keys) =>
        Array.Exists(keys, key => agent.ChangesUnder(key).Any(k => !k.KeepsValue));

    private static IEnumerable<string> Texts(Agent agent, params ReadOnlySpan<string> path) =>
        agent.Config.At(path) is ListValue list ? list.Items.OfType<ScalarValue>().Select(i => i.Text) : [];

    private static int CountWatches(Agent agent) => agent.Config["watches"].ListItems<MapValue>().Count();

    /// <summary>Whether a limit becomes stricter. The value 0 means that there is no limit.</summary>
    private static bool IsLowered(string path, Agent old, Agent next)
    {
        var before = EffectiveDefault.NumberAt(path, old);
        var after = EffectiveDefault.NumberAt(path, next);
        return after > 0 && (after < before || before == 0);
    }

    private static bool IsRaised(string path, Agent old, Agent next) => IsLowered(path, old: next, next: old);

    private static bool RequiresTls13(Agent agent) => agent.Tls.RequiresTls13(TlsSettings.Https) is not null;
}
