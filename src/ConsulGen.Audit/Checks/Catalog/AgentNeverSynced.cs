namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 22408 and 22458.</remarks>
internal sealed class AgentNeverSynced : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var neverSynced = (run.Read(datacenter.Mismatches) ?? []).Where(m => m.Kind == MismatchKind.NeverSynced);
        var hasAcls = datacenter.Agents.Any(a => a.Settings.Value?["acl.enabled"] == "true");
        run.Report(
            "Agents are alive, but have never synced with the catalog. Their services can be missing there, or stay "
                + "healthy after they have ended.",
            (hasAcls ? "Give each an `acl.tokens.agent` that exists and has `node:write` for its name. " : "")
                + "Check that they can reach the servers' RPC port. Their logs name the cause.",
            "agents",
            // The check node-id-conflict reports the agents that can't sync because of their node ID.
            neverSynced.Select(m => m.Name).Except(NodeIdConflict.ListAffected(datacenter))
        );
    }
}
