using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class MachineHoldsQuorum : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var voters = Voters.Select(datacenter);
            var quorum = new Quorum(voters.Length);
            foreach (var machine in topology.SharedMachines)
            {
                // The rule single-server reports one server alone.
                var lost = machine.Agents.Where(voters.Contains).ToList();
                if (lost.Count < 2 || lost.Count < quorum.FailuresToStop)
                    continue;
                report(
                    lost[^1].Span,
                    $"{datacenter.Name} loses its quorum if the machine {lost[0].Address} fails, because this "
                        + $"machine runs {lost.Count} of the {voters.Length} voting servers.",
                    $"Put at most {Math.Max(1, quorum.Tolerance)} of the {voters.Length} servers on one machine."
                );
            }
        }
    }
}
