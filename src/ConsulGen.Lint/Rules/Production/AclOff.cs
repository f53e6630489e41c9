using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AclOff() : DatacenterRule(isForProduction: true)
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var withoutAcls = datacenter.Agents.Where(a => !a.Acl.IsOn && !a.Automatic.RequestsConfiguration);
        foreach (var agents in withoutAcls.GroupBy(agent => AnonymousAccess.FromAgent(agent, datacenter)))
        {
            var open = agents.ToList();
            report.ForHosts(
                open,
                agent => open.Count == 1 ? agent.Span : datacenter.Span,
                hosts => $"{hosts.With("runs", "run", datacenter)} without ACLs. "
                    + $"Anyone who can reach the API can {agents.Key.Describe()}.",
                "Set `acl: true` at the top of the inventory. For a running cluster, `consulgen plan` shows the steps.",
                fileHelp: "Set `acl.enabled: true` with `acl.default_policy: allow` on all agents. Give the agents "
                    + "and applications tokens, and then change the policy to `deny`.",
                condition: "off"
            );
        }

        foreach (var agent in datacenter.Agents.Where(a => a.Acl is { IsOn: true, DeniesByDefault: false }))
            if (AnonymousAccess.FromAgent(agent, datacenter) is { ControlsAgent: true } access)
                report(
                    agent.SpanOf(agent.Acl.DefaultPolicy),
                    $"`default_policy` allows requests without a token. Anyone who can reach the API can "
                        + $"{access.Describe()}.",
                    "Set `acl: { default_policy: deny }` when all clients have tokens.",
                    fileHelp: "Give all agents and applications tokens. Then set `default_policy: deny`.",
                    condition: "default-policy"
                );
        foreach (var agent in datacenter.Agents.Where(a => a.Acl.DeniesByDefault))
        {
            var policy = agent.Config.At("acl", "down_policy") ?? agent.Config["acl_down_policy"];
            if (policy is ScalarValue { Text: "allow" })
                report(
                    agent.SpanOf(policy),
                    $"`down_policy` allows each request whose token the agent can't look up. During an outage, any "
                        + $"made-up token can {new AnonymousAccess(true, ChangesData: agent.IsServer).Describe()}.",
                    "Remove `down_policy`. Agents then keep using the tokens that they have cached.",
                    condition: "down-policy"
                );
        }
    }
}
