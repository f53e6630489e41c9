using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A check of the topology. Rules have no state. The linter adds name and severity to findings.</summary>
public abstract class LintRule(bool isConfigurable = true, bool isForProduction = false, bool reportsList = false)
    : RuleDescriptor
{
    public override bool IsConfigurable => isConfigurable;

    public override bool IsForProduction => isForProduction;

    public override bool ReportsList => reportsList;

    public abstract void Check(Topology topology, Report report);

    /// <summary>Reports a finding: position, message, help, and an exact fix if there is one.</summary>
    /// <param name="mayBeNew">Whether the agent's Consul is newer than ConsulGen, and could know the word at the
    /// position. The finding is then the warning of <see cref="NewerConsul"/>.</param>
    /// <param name="isAlwaysOn">See <see cref="Finding.IsAlwaysOn"/>.</param>
    /// <param name="objects">What it is about, if a risk can be about the same.</param>
    /// <param name="cause">Name it if the message has the agent's version, because hosts with several versions can
    /// share a line. See <see cref="Finding.Cause"/>.</param>
    /// <param name="fileHelp">For agents' own files, if the help needs an inventory.</param>
    /// <param name="condition">A name for it, if the rule reports several. See <see cref="Finding.Condition"/>.</param>
    /// <param name="hosts">Only <see cref="HostReports"/> passes it.</param>
    public delegate void Report(
        SourceSpan span,
        string message,
        string help,
        Fix? fix = null,
        bool mayBeNew = false,
        bool isAlwaysOn = false,
        IEnumerable<NamedObject>? objects = null,
        string? cause = null,
        string? fileHelp = null,
        string? condition = null,
        StatedFacts? hosts = null
    );

    /// <summary>
    /// Passes on only the first finding at each position. Use it if a message names a host, because many hosts can
    /// share one line of the inventory.
    /// </summary>
    protected static Report OncePerPosition(Report report)
    {
        var reported = new HashSet<(SourceSpan Span, string? HostOfValue)>();
        return (span, message, help, fix, mayBeNew, isAlwaysOn, objects, cause, fileHelp, condition, hosts) =>
        {
            if (reported.Add((span, span.Via?.Host)))
                report(span, message, help, fix, mayBeNew, isAlwaysOn, objects, cause, fileHelp, condition, hosts);
        };
    }
}

/// <summary>A rule that checks each datacenter on its own.</summary>
internal abstract class DatacenterRule(bool isForProduction = false) : LintRule(isForProduction: isForProduction)
{
    public sealed override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            Check(datacenter, report);
    }

    protected abstract void Check(Datacenter datacenter, Report report);
}

/// <summary>A rule that checks each agent on its own.</summary>
internal abstract class AgentRule : LintRule
{
    public sealed override void Check(Topology topology, Report report)
    {
        foreach (var agent in SelectAgents(topology))
            Check(agent, report);
    }

    protected virtual IEnumerable<Agent> SelectAgents(Topology topology) => topology.Agents;

    protected abstract void Check(Agent agent, Report report);
}

/// <summary>A rule that checks only the agents in <see cref="Topology.DistinctConfigs"/>.</summary>
internal abstract class ConfigRule : AgentRule
{
    protected sealed override IEnumerable<Agent> SelectAgents(Topology topology) => topology.DistinctConfigs;
}
