using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Consul's documentation "Bootstrap the ACL system"; github.com/hashicorp/consul issue 14494.</summary>
internal sealed class AclEnforced : RiskRule
{
    private static readonly ImmutableArray<string> Keys =
    [
        "acl.default_policy",
        "acl_default_policy",
        "acl.enabled",
        "acl_datacenter",
    ];

    private const string Phases =
        "Use three changes: enable ACLs with `default_policy: allow`, give every agent a token, then set "
            + "`default_policy: deny`. `consulgen transition acl old.yml new.yml -o phases` writes an inventory for "
            + "each change.";

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys =>
        ["agent.acl.default_policy", "agent.acl.enabled", "agent.acl_default_policy"];

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var enabled = datacenter.KeptServers.FindKept((old, next) => !old.Acl.IsOn && next.Acl.IsOn);
            var denying = datacenter.KeptServers.FindKept((old, next) =>
                !old.Acl.DeniesByDefault && next.Acl.DeniesByDefault
            );
            if (denying.Find(enabled.Contains) is { } atOnce)
                report(
                    Severity.Error,
                    atOnce.SpanOf([.. Keys]),
                    $"{AgentCount.Describe(denying, "server")} in {datacenter.Name} will enable ACLs and "
                        + $"`default_policy: deny` in the same change. No tokens exist at that time, so agents "
                        + $"couldn't register, and DNS would return nothing.",
                    Phases,
                    denying.Select(a => a.Name),
                    datacenter: datacenter.Name
                );
            else if (denying is [var first, ..])
                ReportDenying(datacenter, first, report);
            else if (enabled.Count > 0)
                ReportEnabling(datacenter, enabled, change, report);
        }
    }

    /// <param name="servers">Those that turn ACLs on, and don't deny by default yet.</param>
    private static void ReportEnabling(
        DatacenterChange datacenter,
        List<AgentChange> servers,
        TopologyChange change,
        Report report
    )
    {
        var early = PrimaryCreatesTokens(change, servers[0].Agent) ? [] : FindEarlyTokens(datacenter);
        if (early.Count > 0)
            report(
                Severity.Error,
                early[0].Span,
                $"{datacenter.Name} enables ACLs, but `{early[0].Path}` is already set for "
                    + $"{AgentCount.Describe([.. early.Select(token => token.Agent)], "agent")}. The token can't exist "
                    + "before all servers have restarted, so they reject it.",
                "First deploy without tokens: `acl: { default_policy: allow, tokens: null }`. Then add "
                    + "them. `consulgen transition acl old.yml new.yml -o phases` writes an inventory for each "
                    + "change.",
                early.Select(token => token.Agent.Name)
            );
        else
            report(
                Severity.Info,
                servers[0].SpanOf([.. Keys]),
                $"{AgentCount.Describe(servers, "server")} in {datacenter.Name} will start to check ACL tokens. "
                    + "Requests without a token still work, but those with an unknown token fail.",
                "Give every agent a token before you set `default_policy: deny`.",
                servers.Select(a => a.Name)
            );
    }

    /// <summary>Whether the server's primary datacenter has had ACLs before the change.</summary>
    private static bool PrimaryCreatesTokens(TopologyChange change, Agent server)
    {
        var withAcls = change.Agents.Select(a => a.Old).OfType<Agent>().Where(old => old.IsServer && old.Acl.IsOn);
        return withAcls.Any(old => PrimaryDatacenter.IsPrimary(old.Datacenter, server.Acl.Primary));
    }

    /// <summary>A token that an agent gets before the cluster can create it.</summary>
    private sealed record EarlyToken(AgentChange Agent, string Path, SourceSpan Span);

    private static List<EarlyToken> FindEarlyTokens(DatacenterChange datacenter)
    {
        var managementToken = datacenter.New?.Servers.Select(s => s.Acl.FirstToken).FirstOrDefault(t => t is not null);
        var tokens = new List<EarlyToken>();
        foreach (var agent in datacenter.Agents)
        {
            if (agent.New is not { } next || next.Datacenter != datacenter.Name)
                continue;
            if (TokensToCreate.FindFirst(next, managementToken) is var (path, token))
                tokens.Add(new(agent, path, token.Span.Exists ? token.Span : next.Span));
        }

        return tokens;
    }

    private static void ReportDenying(DatacenterChange datacenter, AgentChange first, Report report)
    {
        var agents = datacenter.Agents.Where(a => a.New is not null && !RunningAcl(a).PersistsTokens).ToList();
        var withoutAgentToken = agents.FindAll(a => !RunningAcl(a).HasToken);
        var withToken = agents.FindAll(a => RunningAcl(a).HasToken);
        var withoutServiceToken = withToken.FindAll(a => RunningAcl(a).HasServicesWithoutToken);
        var denies = $"{datacenter.Name} will deny requests without a token";
        if (withoutAgentToken.Count > 0)
            report(
                Severity.Error,
                first.SpanOf([.. Keys]),
                $"{denies}, but no token is set for {AgentCount.Describe(withoutAgentToken, "agent")}. "
                    + "Nodes and services can't be registered from these agents.",
                Phases,
                withoutAgentToken.Select(a => a.Name)
            );
        else if (withoutServiceToken.Count > 0)
            report(
                Severity.Error,
                first.SpanOf([.. Keys]),
                $"{denies}, but no token is set for services on {AgentCount.Describe(withoutServiceToken, "agent")}. "
                    + "These services will disappear from the catalog and DNS.",
                $"First deploy `{withoutServiceToken[0].Agent.Acl.KeyOf("default")}`, or "
                    + "`acl.tokens.config_file_service_registration` (Consul 1.15 and later), with `service:write`.",
                withoutServiceToken.Select(a => a.Name)
            );
        else
            report(
                Severity.Warning,
                first.SpanOf([.. Keys]),
                $"{denies}. DNS and other anonymous requests return nothing, unless the anonymous token allows them.",
                $"Let the anonymous token or `{first.Agent.Acl.DnsTokenKey ?? first.Agent.Acl.KeyOf("default")}` read "
                    + "nodes and services. Afterwards, look for \"Permission denied\" in the logs.",
                datacenter.KeptServers.Select(a => a.Name)
            );
    }

    /// <summary>
    /// Returns the settings that the agent runs with now. A token that is added in the same change doesn't exist yet
    /// when the first server starts to deny requests.
    /// </summary>
    private static AclSettings RunningAcl(AgentChange agent) => (agent.Old ?? agent.Agent).Acl;
}
