using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SystemdRequired : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => a.Install is { Systemd: false, Supervisor: false }))
        {
            if (agent.DnsForward is { } resolver)
                ReportKey("dns_forward", resolver.Span, report);
            if (agent.Firewall is { } firewall)
                ReportKey("firewall", firewall.Span, report);
        }
    }

    private static void ReportKey(string key, SourceSpan span, Report report) =>
        report(
            span,
            $"`{key}` requires systemd, but `consul.service_manager` has the commands of another service manager.",
            $"Remove `{key}` for these hosts, and configure it yourself. If they also run systemd, ignore this rule."
        );
}
