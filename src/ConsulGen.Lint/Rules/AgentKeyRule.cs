using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// A rule for single keys of agents. All such rules share one <see cref="AgentKeyWalk.WalkEffective"/>.
/// </summary>
internal abstract class AgentKeyRule : LintRule
{
    public sealed override void Check(Topology topology, Report report) =>
        AgentKeyWalk.WalkEffective(topology, (agent, in visit) => Check(agent, visit, report));

    /// <summary>Must depend on nothing of the agent except its role and release.</summary>
    public abstract void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report);
}
