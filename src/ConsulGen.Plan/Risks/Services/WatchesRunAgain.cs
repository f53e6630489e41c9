using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>An agent starts all watches anew at each reload and restart (hashicorp/consul issue 4609).</summary>
internal sealed class WatchesRunAgain : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var watches =
            from agent in change.Agents
            where agent is { Update: HostUpdate.Reload or HostUpdate.Restart }
            from watch in agent.Agent.Watches
            group agent.Name by (watch.Definition.Span, watch.Type, watch.Program);
        foreach (var hosts in watches)
        {
            var (span, type, program) = hosts.Key;
            var handler = program is null ? "its handler" : $"`{program.Truncate()}`";
            report(
                Severity.Info,
                span,
                $"A `{(type ?? "").Truncate()}` watch will run {handler} on {HostNames.Short(hosts)}, even if its "
                    + "data hasn't changed.",
                "Make sure that the handler is safe to run again.",
                hosts
            );
        }
    }
}
