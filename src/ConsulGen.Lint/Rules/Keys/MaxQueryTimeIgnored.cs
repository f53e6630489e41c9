using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>RPCQueryTimeout</c> in agent/consul/rpc.go. Tried with 1.7.3 and 1.21.4.</remarks>
internal sealed class MaxQueryTimeIgnored : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var server in topology.DistinctConfigs.Where(a => a.IsServer))
            if (GoDuration.Seconds(server.Config.Text("max_query_time")) < server.DefaultQueryTime)
                report(
                    server.SpanOf(server.Config["max_query_time"]),
                    "`max_query_time` has no effect on blocking queries without `wait`. They block for "
                        + "`default_query_time`, which is longer.",
                    "Set `default_query_time` to the same duration as `max_query_time`, or less."
                );
    }
}
