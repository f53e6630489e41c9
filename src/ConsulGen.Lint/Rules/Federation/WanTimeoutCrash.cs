using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class WanTimeoutCrash : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Consul 1.2.3 fixed the crash. Clients are checked too, because those of 1.1.0 also crash.
        foreach (var agent in topology.Agents.Where(a => !a.Version.Has(Feature.WanTimeoutWithoutWan)))
        {
            if (agent.Config["reconnect_timeout_wan"] is not ScalarValue { Kind: ScalarKind.String } timeout)
                continue;
            var wanIsOff = agent.Config.Map("ports").Number("serf_wan") <= 0;
            if (wanIsOff)
                report(
                    agent.SpanOf(timeout),
                    $"Consul {agent.Version} crashes at the start, because `reconnect_timeout_wan` is set and "
                        + $"`ports.serf_wan` is disabled.",
                    "Remove `reconnect_timeout_wan`. It has no effect without WAN gossip.",
                    cause: "reconnect_timeout_wan"
                );
        }
    }
}
