using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// A reload drops tokens that are no longer in the files (<c>agent/token/persistence.go</c>). Only tokens that were set
/// over the API survive, with <c>enable_token_persistence</c>.
/// </summary>
internal sealed class TokensRemoved : RiskRule
{
    private static readonly ImmutableArray<string> Keys =
    [
        "acl.tokens",
        "acl_agent_token",
        "acl_token",
        "services",
        "acl",
    ];

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.acl.tokens.agent",
            "agent.acl.tokens.config_file_service_registration",
            "agent.acl_agent_token",
            "services.check.token",
            "services.token",
        ];

    protected override bool ClearsAddedHosts => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
            Check(datacenter, change.Pairs, report);
        CheckReleasedAgents(change, report);
    }

    /// <summary>Reports agents that keep running with a token that is deleted because they become unmanaged.</summary>
    private static void CheckReleasedAgents(TopologyChange change, Report report)
    {
        var released = change.Agents.Where(a => a.Old is { IsManaged: true } && a.New is { IsManaged: false });
        if (!released.Any())
            return;
        var lost = ListTokens(change.Old).ExceptBy(ListTokens(change.New).Select(token => token.Name), t => t.Name);
        var users = lost.SelectMany(token => token.Users, (_, user) => user.Agent.BundlePath).ToHashSet();
        var agents = released.Where(a => a.Agent.Acl.IsOn && users.Contains(a.Old!.BundlePath)).ToList();
        if (agents is not [{ Agent: var first }, ..])
            return;
        var hosts = agents.ConvertAll(agent => agent.Name);
        report(
            Severity.Error,
            first.Sources.Managed?.Span ?? first.Span,
            $"The deployment deletes the ACL tokens of {HostNames.Short(hosts)}, but no longer changes the files that "
                + "have them. Servers then reject the updates of services and health checks.",
            "To keep the tokens, set `acl: { issue_tokens: true }` beside `managed: false`. Once the new owner has "
                + "installed other tokens, remove that line, and deploy with `--accept old-machines-fail`.",
            hosts
        );

        static IEnumerable<AclToken> ListTokens(Topology topology) =>
            topology.RequiredSecrets.Acl.SelectMany(acl => acl.Tokens);
    }

    private static void Check(DatacenterChange datacenter, Pairs pairs, Report report)
    {
        if (!datacenter.KeptServers.Any(s => s is { Old.Acl.DeniesByDefault: true, New.Acl.DeniesByDefault: true }))
            return;
        ReportLost((old, next) => old.Acl.HasToken && !next.Acl.HasToken, "the node and its services");
        var withLostToken = pairs.Instances.Where(LosesToken).Select(pair => pair.New!.Agent.BundlePath).ToHashSet();
        ReportLost((_, next) => next.Acl.HasToken && withLostToken.Contains(next.BundlePath), "services from files");

        static bool LosesToken(Pair<ServiceInstance> pair) =>
            pair.IsSuccession && LacksToken(pair.New) && !LacksToken(pair.Old);

        static bool LacksToken(ServiceInstance instance) =>
            instance.Agent.Acl.ServicesWithoutToken.Contains(instance.Id);

        void ReportLost(Func<Agent, Agent, bool> loses, string registered)
        {
            var agents = pairs.AgentsIn(datacenter).FindKept(loses);
            if (agents is not [{ New: { } first }, ..])
                return;
            var mayHaveOne = agents.TrueForAll(a => a.New?.Acl.PersistsTokens is true);
            report(
                mayHaveOne ? Severity.Warning : Severity.Error,
                agents[0].SpanOf([.. Keys]) is { Exists: true } place ? place : first.Span,
                $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name} will lose the ACL token that "
                    + $"registers {registered}. Servers will reject these registrations"
                    + (mayHaveOne ? ", unless a token was set over the API." : "."),
                "Keep the token in the new inventory. To set it over the API instead, first deploy "
                    + "`acl.enable_token_persistence: true`, then run `consul acl set-agent-token`.",
                agents.Select(a => a.Name)
            );
        }
    }
}
