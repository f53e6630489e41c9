using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UiWithoutAcl : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var open =
            from datacenter in topology.Datacenters
            from agent in datacenter.Agents
            where agent.Security.Ui is not null && ApiWithoutAcl.FindUnprotectedPort(agent, datacenter) is not null
            group agent by agent.Security.Ui!.Span;
        foreach (var agents in open)
            report(
                agents.Key,
                $"Anyone who can open the web UI of {HostList.Summarize([.. agents])} can read and change everything, "
                    + $"because ACLs don't deny requests without a token.",
                "Set `acl: true`. To accept the risk, add `ui-without-acl: \"your reason\"` to `lint.ignore`."
            );
    }
}
