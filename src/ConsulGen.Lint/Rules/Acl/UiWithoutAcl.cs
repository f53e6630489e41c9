using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UiWithoutAcl : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var open =
            from datacenter in topology.Datacenters
            from agent in datacenter.Agents
            where agent.Security.Ui is not null && ApiWithoutAcl.FindPortWithoutCertificateCheck(agent) is not null
            let access = AnonymousAccess.FromAgent(agent, datacenter)
            where access.IsOpen
            group agent by (agent.Security.Ui!.Span, Access: access);
        foreach (var agents in open)
            report(
                agents.Key.Span,
                $"Anyone who can open the web UI of {HostList.Summarize([.. agents])} can "
                    + $"{agents.Key.Access.Describe()}. {agents.Key.Access.DescribeCause().Capitalize()}.",
                $"{agents.Key.Access.SuggestMissingSettings(agents.First()) ?? "Set `acl: true`."} To accept the risk, "
                    + $"add `ui-without-acl: \"your reason\"` to `lint.ignore`."
            );
    }
}
