namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issue 19965.</remarks>
internal sealed class UdpBlocked : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run) =>
        run.Report(
            "Members get no answers to their UDP probes. They stay alive only through TCP, and learn of changes late.",
            "Open their gossip port for UDP in both directions. By default, it is 8301.",
            "members",
            // A member stays at the origin of the network coordinates until it gets an answer over UDP.
            run.Read(datacenter.MembersAtOrigin ?? new()) ?? []
        );
}
