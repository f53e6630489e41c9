using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// A new primary is empty unless it was a secondary: github.com/hashicorp/consul issue 1186. The other datacenters
/// replicate it, and delete what it doesn't have (policies since 1.4.0, configuration entries since 1.5.0).
/// </summary>
internal sealed class PrimaryDatacenterChanged : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["agent.acl_datacenter", "agent.primary_datacenter"];

    public override void Check(TopologyChange change, Report report)
    {
        CheckRemoved(change, report);
        // If each datacenter was its own primary, all but one get another primary, whichever is chosen.
        var oldPrimaries = change.Datacenters.SelectMany(d => d.KeptServers).Select(s => s.Old?.Acl.Primary);
        var wereSeparate = oldPrimaries.Distinct().Count() > 1;
        foreach (var datacenter in change.Datacenters)
        {
            var servers = datacenter.KeptServers.FindKept((old, next) => old.Acl.Primary != next.Acl.Primary);
            if (servers is not [{ Old: { } before, New: { } after } first, ..])
                continue;
            var from = before.Acl.Primary;
            var to = after.Acl.Primary;
            var isPromotion = change.Datacenter(to)?.KeptServers.Any(s => s.Old?.Acl.Primary == from) is true;
            if (isPromotion && datacenter.Name != to)
                continue;
            var derived = after.Acl.PrimaryValue is { Span.Exists: false };
            var reason = derived ? ", the first in alphabetical order" : "";
            var keep = derived
                ? $"Set `agent.primary_datacenter: {from}` at the top of the inventory."
                : $"Keep {from} as the primary datacenter.";
            var export =
                $"export policies, roles, tokens and configuration entries from {from}, and create them in {to}. "
                + "Then accept this risk.";
            var span = derived
                ? change.Datacenter(to)?.New?.Span ?? first.Agent.Span
                : first.SpanOf("primary_datacenter", "acl_datacenter");
            if (isPromotion)
                report(
                    Severity.Error,
                    span,
                    $"{to}{(derived ? reason + "," : "")} will become the primary datacenter in place of {from}. It "
                        + "keeps its copies of policies, roles, global tokens, intentions and configuration entries, "
                        + $"but doesn't get the keys, local tokens and auth methods of {from}. A service mesh gets a "
                        + "new root, and keeps trusting the old one.",
                    $"{keep} If it is lost, restore its backup. If you have none, accept this risk.",
                    servers.Select(a => a.Name),
                    datacenter: datacenter.Name
                );
            else
                report(
                    Severity.Error,
                    span,
                    $"For the servers in {datacenter.Name}, the primary datacenter will change from {from} to "
                        + $"{to}{reason}. Consul doesn't copy ACLs, intentions and configuration entries to the new "
                        + "primary, and the service mesh gets another CA.",
                    wereSeparate ? $"First {export}" : $"{keep} If it must change, first {export}",
                    servers.Select(a => a.Name),
                    datacenter: datacenter.Name
                );
        }
    }

    /// <summary>Reports a primary that is removed while other datacenters still use it.</summary>
    private static void CheckRemoved(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters.Where(LosesAllServers))
        {
            var orphans = change.Agents.FindKept((old, next) =>
                old.IsServer && next.IsServer && IsSecondaryOf(datacenter.Name, next)
            );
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
                $"Keep {datacenter.Name}. Or promote another datacenter: set `agent.primary_datacenter` to its name, "
                    + "and accept this risk.",
                orphans.Select(o => o.Name),
                datacenter: datacenter.Name
            );
        }

        static bool LosesAllServers(DatacenterChange datacenter) =>
            datacenter is { IsLive: true, Old: not null, New: null or { Servers.IsEmpty: true } };

        static bool IsSecondaryOf(string primary, Agent server) =>
            PrimaryDatacenter.IsPrimary(primary, server.Acl.NamedPrimary) && server.Datacenter != primary;
    }
}
