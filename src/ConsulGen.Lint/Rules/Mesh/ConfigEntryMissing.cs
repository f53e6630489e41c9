using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports entries that Consul accepts only if the cluster has more entries than the inventory.</summary>
internal sealed class ConfigEntryMissing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.ConfigEntries.IsEmpty ? [] : PrimaryDatacenter.FindWithAgents(topology))
        {
            var agent = datacenter.Agents[0];
            var own = topology.EntriesIn(datacenter.Name).Select(entry => new EntryFields(entry.Body)).ToList();
            var bootstrapped = ConfigEntry.FindBootstrapped([datacenter]).Select(entry => new EntryFields(entry.Body));
            var alone = new EntrySet([.. own, .. bootstrapped], isComplete: true, hasAllProtocols: true);
            var hasAllProtocols = ConfigEntryConflict.ShowsAllProtocols(topology, datacenter);
            var amongOthers = new EntrySet(own, isComplete: false, hasAllProtocols);
            foreach (var entry in own.Where(e => !EntrySet.IsElsewhere(e) && EntryBody.IsValid(e, agent.Version)))
            {
                alone.Span = entry.Map.Span.SpanOr(agent);
                if (
                    ConfigEntryConflict.FindProblem(entry, alone, agent) is { } found
                    && ConfigEntryConflict.FindProblem(entry, amongOthers, agent) is null
                )
                    report(
                        alone.Span,
                        $"Unless the cluster has more entries, Consul rejects this one, because {found.Problem}.",
                        found.Help
                    );
            }
        }
    }
}
