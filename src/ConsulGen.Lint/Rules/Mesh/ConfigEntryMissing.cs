using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports entries that Consul accepts only if the cluster has more entries than the inventory.</summary>
internal sealed class ConfigEntryMissing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.ConfigEntries.IsEmpty)
            return;
        foreach (var datacenter in PrimaryDatacenter.FindWithAgents(topology))
            Check(topology, datacenter, report);
    }

    private static void Check(Topology topology, Datacenter datacenter, Report report)
    {
        var agent = datacenter.Agents[0];
        var declared = topology.EntriesIn(datacenter.Name).Select(entry => new EntryFields(entry.Body)).ToList();
        var bootstrapped = ConfigEntry.FindBootstrapped([datacenter]).Select(entry => new EntryFields(entry.Body));
        var withoutOthers = new EntrySet([.. declared, .. bootstrapped], isComplete: true, hasAllProtocols: true);
        var hasAllProtocols = ConfigEntryConflict.ShowsAllProtocols(topology, datacenter);
        var amongOthers = new EntrySet(declared, isComplete: false, hasAllProtocols);
        foreach (var entry in declared.Where(e => !EntrySet.IsElsewhere(e) && EntryBody.IsValid(e, agent.Version)))
        {
            withoutOthers.Span = entry.Map.Span.SpanOr(agent);
            if (ConfigEntryConflict.FindProblem(entry, withoutOthers, agent) is not { } found)
                continue;
            // config-entry-conflict reports what no other entry can repair.
            if (ConfigEntryConflict.FindProblem(entry, amongOthers, agent) is not null)
                continue;
            report(
                withoutOthers.Span,
                $"Unless the cluster has more entries, Consul rejects the {WrittenEntry.Describe(entry)}, "
                    + $"because {found.Problem}.",
                found.Help
            );
        }
    }
}
