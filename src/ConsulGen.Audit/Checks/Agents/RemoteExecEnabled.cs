namespace ConsulGen.Audit;

internal sealed class RemoteExecEnabled : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, _) in run.ReadEach(a => a.Settings).Where(a => a.Value["disable_remote_exec"] == "false"))
            run.Report(
                "Anyone who can write keys and fire events can run commands on the host with `consul exec`.",
                "Remove `disable_remote_exec: false`, and restart the agent.",
                agent
            );
    }
}
