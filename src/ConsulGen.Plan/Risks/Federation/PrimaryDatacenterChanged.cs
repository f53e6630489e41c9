namespace ConsulGen.Plan;

/// <summary>
/// A new primary is empty: github.com/hashicorp/consul issue 1186. The servers of the other datacenters replicate it,
/// and delete what it doesn't have (policies since 1.4.0, configuration entries since 1.5.0).
/// </summary>
internal sealed class PrimaryDatacenterChanged : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        CheckRemoved(change, report);
        // If each datacenter was its own primary, all but one get another primary, whichever is chosen.
        var wereSeparate = change
            .Datacenters.SelectMany(d => d.KeptServers)
            .Select(s => s.Old?.Acl.Primary)
            .Distinct()
            .Skip(1)
            .Any();
        foreach (var datacenter in change.Datacenters)
        {
            var servers = datacenter.KeptServers.FindKept((old, next) => old.Acl.Primary != next.Acl.Primary);
            if (servers is not [{ Old: { } before, New: { } after } first, ..])
                continue;
            var derived = after.Acl.PrimaryValue is { Span.Exists: false };
            report(
                Severity.Error,
                derived
                    ? change.Datacenter(after.Acl.Primary)?.New?.Span ?? first.Agent.Span
                    : first.SpanOf("primary_datacenter", "acl_datacenter"),
                $"For the servers in {datacenter.Name}, the primary datacenter will change from {before.Acl.Primary} "
                    + $"to {after.Acl.Primary}{(derived ? ", the first in alphabetical order" : "")}. Consul doesn't "
                    + "copy ACLs, intentions and configuration entries to the new primary, and the service mesh gets "
                    + "another CA.",
                wereSeparate
                        ? $"First export policies, roles, tokens and configuration entries from {before.Acl.Primary}, "
                            + $"and create them in {after.Acl.Primary}."
                    : derived ? $"Set `agent.primary_datacenter: {before.Acl.Primary}` at the top of the inventory."
                    : "Keep the current primary datacenter. If it must change, first export policies, roles, tokens "
                        + "and configuration entries, and create them in the new one.",
                servers.Select(a => a.Name)
            );
        }
    }

    /// <summary>Reports a primary that is removed while other datacenters still use it.</summary>
    private static void CheckRemoved(TopologyChange change, Report report)
    {
        foreach (
            var datacenter in change.Datacenters.Where(d =>
                d is { IsLive: true, Old: not null } && d.New is null or { Servers.IsEmpty: true }
            )
        )
        {
            var orphans = change
                .Agents.Where(a =>
                    a is { Old.IsServer: true, New: { IsServer: true } next }
                    && PrimaryDatacenter.IsPrimary(datacenter.Name, next.Acl.NamedPrimary)
                    && next.Datacenter != datacenter.Name
                )
                .ToList();
            if (orphans is not [var first, ..])
                continue;
            report(
                Severity.Error,
                first.Agent.Acl.PrimaryValue is { Span: { Exists: true } place }
                    ? place
                    : datacenter.Old?.Span ?? first.Agent.Span,
                $"{datacenter.Name} will be removed, but it is still the primary datacenter of "
                    + $"{AgentCount.Describe(orphans, "server")}. ACLs and configuration entries can't be changed any "
                    + "more, and mesh certificates expire.",
                $"Keep {datacenter.Name}. Or first make another datacenter the primary, and create its policies, "
                    + "roles, tokens and configuration entries there.",
                orphans.Select(o => o.Name)
            );
        }
    }
}
