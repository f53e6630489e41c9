using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Checks a change for one kind of risk. Rules have no state.</summary>
public abstract class RiskRule : DocumentedRule
{
    /// <summary>
    /// Whether <c>risks</c> can accept its errors. False if the deployment would fail after one of its errors anyway.
    /// </summary>
    public virtual bool CanBeAccepted => true;

    /// <summary>When a person must follow its help, because the deployment can't. Null if it is only advice.</summary>
    public virtual Timing? ManualTask => null;

    /// <summary>Whether its warning is about something that users lose.</summary>
    public virtual bool InterruptsServices => false;

    /// <summary>
    /// Whether its harm is over when the deployment is. Any lasting harm then says more, and must be reviewed too.
    /// </summary>
    public virtual bool EndsWithDeployment => false;

    /// <summary>The keys whose harm it looks for, as in <see cref="Difference.Key"/>, with those below them.</summary>
    public virtual ImmutableArray<string> JudgedKeys => [];

    /// <summary>
    /// Whether it has judged a difference in one of its <see cref="JudgedKeys"/>: if neither it nor a related rule
    /// reports anything, the difference is safe. By default, it has looked only at hosts that have a predecessor.
    /// </summary>
    public virtual bool Judges(Difference difference, TopologyChange change) =>
        ClearsAddedHosts || !difference.IsOnAddedHost(change);

    /// <summary>Whether it judges its keys on an added host too, or they do harm only if they change.</summary>
    protected virtual bool ClearsAddedHosts => false;

    /// <summary>Checks the difference between the inventories.</summary>
    public virtual void Check(TopologyChange change, Report report) { }

    /// <summary>Checks the deployment's order. Runs only if nothing else blocks the plan.</summary>
    public virtual void Check(TopologyChange change, ImmutableArray<Stage> stages, Report report) { }

    /// <summary>Reports a risk. See <see cref="Risk"/>.</summary>
    public delegate void Report(
        Severity severity,
        SourceSpan span,
        string message,
        string help,
        IEnumerable<string> hosts,
        KnownIssue? issue = null,
        IEnumerable<ConsulUser>? users = null,
        string? headline = null,
        IEnumerable<NamedObject>? objects = null,
        string? datacenter = null
    );
}

/// <summary>A risk that depends only on the change of one datacenter.</summary>
internal abstract class DatacenterRisk : RiskRule
{
    public sealed override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
            Check(datacenter, (severity, span, message, help, hosts, issue, users, headline, objects, _) =>
                report(severity, span, message, help, hosts, issue, users, headline, objects, datacenter.Name)
            );
    }

    protected abstract void Check(DatacenterChange datacenter, Report report);
}

internal static class AgentChangeExtensions
{
    /// <summary>The agents that exist before and after the change, if their old and new state match.</summary>
    public static List<AgentChange> FindKept(this IEnumerable<AgentChange> agents, Func<Agent, Agent, bool> match) =>
        [.. agents.Where(a => a is { Old: { } old, New: { } next } && match(old, next))];
}

/// <summary>An effect of the change on the running cluster. The message has full sentences.</summary>
/// <param name="Span">In the new inventory, or in the old one if the cause is removed.</param>
/// <param name="Help">What to do, as a command with a period.</param>
/// <param name="Hosts">
/// Names of the affected hosts, in the order of the change. A datacenter's name if all of its hosts are affected.
/// </param>
public sealed record Risk(
    string Rule,
    Severity Severity,
    SourceSpan Span,
    string Message,
    string Help,
    ImmutableArray<string> Hosts
)
{
    /// <summary>The bug of Consul that the risk is about, if any.</summary>
    public KnownIssue? Issue { get; init; }

    /// <summary>The sentence for the plan's heading. Null for the first sentence of the message.</summary>
    public string? Headline { get; init; }

    /// <summary>Who is affected. Empty if it is about the cluster itself.</summary>
    public ImmutableArray<ConsulUser> Users { get; init; } = [];

    /// <summary>What it names besides hosts and users, such as the service and the tags of a look-up.</summary>
    public ImmutableArray<NamedObject> Objects { get; init; } = [];

    /// <summary>Null if its rule doesn't check each datacenter on its own.</summary>
    public string? Datacenter { get; init; }

    public Finding ToFinding()
    {
        NamedObject[] place = Datacenter is null ? [] : [new(ObjectKind.Datacenter, Datacenter)];
        return new(Rule, Severity, Span, Message, Help)
        {
            Subject = new Subject { Hosts = Hosts, Objects = [.. place, .. Objects] },
        };
    }

    /// <summary>Order of a report: the worst first, then by position, rule and message.</summary>
    public static int Compare(Risk a, Risk b)
    {
        var order = b.Severity.CompareTo(a.Severity);
        if (order == 0)
            order = SourceSpan.Compare(a.Span, b.Span);
        if (order == 0)
            order = string.CompareOrdinal(a.Rule, b.Rule);
        return order != 0 ? order : string.CompareOrdinal(a.Message, b.Message);
    }
}
