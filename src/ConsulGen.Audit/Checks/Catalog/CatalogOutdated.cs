namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 5209 and 9577.</remarks>
internal sealed class CatalogOutdated : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, mismatches) in run.ReadEach(a => a.Mismatches))
        {
            var neverSynced = new Mismatch(MismatchKind.NeverSynced, agent.Name);
            var hasSynced = datacenter.Mismatches.Value?.Contains(neverSynced) != true;
            foreach (var objects in mismatches.GroupBy(m => m.Kind, m => $"{agent.Name}/{m.Name}"))
                run.Report(
                    Describe(objects.Key),
                    hasSynced ? Advise(objects.Key) : "The agent has never synced. Fix agent-never-synced first.",
                    "services and checks",
                    objects
                );
        }
    }

    private static string Describe(MismatchKind kind) =>
        kind switch
        {
            MismatchKind.NotInCatalog => "Agents have services or checks that the catalog lacks, so nobody finds them.",
            MismatchKind.OnlyInCatalog =>
                "The catalog has services or checks that their agents no longer have. They keep their last status.",
            _ => "The catalog has another status or address than the agent. Callers can get a failing instance.",
        };

    private static string Advise(MismatchKind kind) =>
        kind == MismatchKind.OnlyInCatalog
            ? "Read the agent's log. With ACLs, its agent token needs `node:write`. Old versions also need "
                + "`service:write` in its default token."
            : "Read the agent's log. With ACLs, register them again with a token that exists and has `service:write`.";
}
