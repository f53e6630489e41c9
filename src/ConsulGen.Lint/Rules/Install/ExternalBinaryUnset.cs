using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>The unit of HashiCorp's packages starts /usr/bin/consul: .release/linux in Consul's repository.</remarks>
internal sealed class ExternalBinaryUnset : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // An import has seen where the binary is.
        if (topology.IsImported)
            return;
        foreach (var agent in topology.DistinctConfigs.Where(agent => agent.IsManaged))
            if (agent.Install is { Method: InstallMethod.External } install && install.Source["binary"] is null)
                report(
                    agent.SpanOf(install.Source["install"]),
                    $"The agent starts {install.Binary}, but packages install Consul as /usr/bin/consul.",
                    "Set `consul.binary: /usr/bin/consul`, or the path that your package or image uses."
                );
    }
}
