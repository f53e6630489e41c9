using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// A rule for keys as the inventory declares them, including those that Consul doesn't know. All such rules share one
/// <see cref="AgentKeyWalk.WalkDeclared"/>.
/// </summary>
internal abstract class DeclaredKeyRule : LintRule
{
    public sealed override void Check(Topology topology, Report report) => CheckAll(topology, [(this, report)]);

    public static void CheckAll(Topology topology, List<(DeclaredKeyRule Rule, Report Report)> rules)
    {
        var visitors = rules.Select(check =>
            (AgentKeyWalk.Visitor)((in visit) => check.Rule.CheckKey(visit, topology, check.Report))
        );
        AgentKeyWalk.WalkDeclared(topology.Agents, [.. visitors]);
        foreach (var (rule, report) in rules)
            rule.CheckRest(topology, report);
    }

    /// <returns>Whether to check the keys below this one.</returns>
    protected abstract bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report);

    /// <summary>The part of the rule that isn't about a single key.</summary>
    protected virtual void CheckRest(Topology topology, Report report) { }
}
