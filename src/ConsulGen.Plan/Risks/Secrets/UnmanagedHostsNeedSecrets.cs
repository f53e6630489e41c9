using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>Reports the hosts for which <c>policy/external.py</c> of the engine keeps the old secrets valid.</summary>
internal sealed class UnmanagedHostsNeedSecrets : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var secrets in change.Secrets)
        {
            var changed = secrets
                .Entries.Where(entry => entry.Kind == DifferenceKind.Changed)
                .Select(entry => entry.Reference)
                .ToHashSet();
            if (changed.Count == 0)
                continue;
            var needs = (
                from agent in secrets.Cluster.Datacenters.SelectMany(datacenter => datacenter.Agents)
                where !agent.IsManaged
                from copy in change.New.RequiredSecrets.For(agent)
                where changed.Contains(copy.Reference)
                select (Host: agent.Name, copy.Reference)
            ).ToList();
            if (needs.Count == 0)
                continue;
            var hosts = needs.Select(need => need.Host).Distinct().ToList();
            var names = secrets.Describe(needs.Select(need => need.Reference).Distinct());
            report(
                Severity.Warning,
                secrets.Span,
                $"No deployment gives the new {names} to {HostNames.Short(hosts)}, which ConsulGen doesn't manage.",
                "Deploy this change, and ask the owner to install the new values. Before the next step, confirm that "
                    + "with `consulgen apply --accept hosts-have-new-secrets`.",
                hosts
            );
        }
    }
}
