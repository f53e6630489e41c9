using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DataInConfigDirectory : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => a.IsServer && a.Version.Has(Feature.ServerMetadataFile)))
            if (agent.DataDirectory is { } data && data == agent.Install.ConfigDir.TrimEnd('/'))
                report(
                    agent.SpanOf(agent.Config["data_dir"]),
                    $"`data_dir` and `config_dir` are both {data}. After the first start, Consul reads its own "
                        + $"server_metadata.json as configuration and refuses to start.",
                    "Use a separate `data_dir`, such as /opt/consul."
                );
    }
}
