using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PrivilegedPort : LintRule
{
    private const int FirstUnprivilegedPort = 1024;

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => a.Install is { Supervisor: true, User: not "root" }))
            foreach (var name in PortName.All)
            {
                var port = agent.Ports[name.Name].Number;
                if (port is > 0 and < FirstUnprivilegedPort)
                    report(
                        agent.Ports.SpanOf(name.Name).SpanOr(agent),
                        $"Consul refuses to start, because `ports.{name.Name}` is {port}. Ports below 1024 need a "
                            + $"privilege that supervisord can't give the user `{agent.Install.User}`.",
                        "Use a port above 1023 and forward requests to it, or run Consul with systemd."
                    );
            }
    }
}
