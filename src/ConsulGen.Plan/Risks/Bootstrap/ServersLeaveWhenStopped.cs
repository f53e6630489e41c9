using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports servers that start to leave the cluster when they stop, so that each restart removes a voter. In tests with
/// 1.8.4 and 1.10.11, three servers that left together did come back. Sources: Consul's documentation "Agent
/// configuration, leave_on_terminate"; github.com/hashicorp/consul issue 454.
/// </summary>
internal sealed class ServersLeaveWhenStopped : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.leave_on_terminate", "agent.skip_leave_on_interrupt"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.FindKept((old, next) => next.Stop.Leaves && !old.Stop.Leaves);
        if (servers is not [var first, ..] || first.New is not { } changed)
            return;
        var consequence = datacenter.New!.ServerCount == 1
            ? "Running clients then lose their server, and don't join it again before they restart."
            : "Each restart then removes a voter from Raft until the server joins again.";
        report(
            Severity.Warning,
            first.SpanOf(
                "leave_on_terminate",
                "skip_leave_on_interrupt",
                "systemd.Service.ExecStop",
                "systemd.Service.KillSignal",
                "supervisor.stopsignal"
            ),
            $"{AgentCount.Describe(servers, "server")} in {datacenter.Name} will leave the cluster each time "
                + $"{(servers.Count == 1 ? "it stops" : "they stop")}. {consequence}",
            changed.Stop.Setting == "ExecStop"
                ? "Remove `consul leave` from `ExecStop`. Run it only on servers that you remove."
                : $"Remove `{changed.Stop.Setting}`. Run `consul leave` only on servers that you remove.",
            servers.Select(s => s.Name)
        );
    }
}
