using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NewerConsulVersion : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reportOnce = OncePerPosition(report);
        var newer = topology.Agents.Where(a => a.Version.IsInNewerLine && ReleaseLine.CanExist(a.Version));
        foreach (var agent in newer)
            if (agent.Install.Source["version"] is { } version)
                reportOnce(
                    version.Span,
                    $"ConsulGen doesn't know Consul {agent.Version}, so it checks and generates the configuration as "
                        + $"for Consul {ConsulVersion.Newest}.",
                    "Run `consul validate` on the files before you deploy."
                );
    }
}
