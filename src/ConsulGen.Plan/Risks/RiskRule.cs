namespace ConsulGen.Plan;

/// <summary>Checks a change for one kind of risk. Rules have no state.</summary>
/// <param name="severity">The highest severity that it reports.</param>
public abstract class RiskRule(string name, Severity severity, string title)
{
    /// <summary>Kebab-case. Users write it in <c>risks</c>, so it never changes.</summary>
    public string Name { get; } = name;

    public Severity Severity { get; } = severity;

    /// <summary>One short sentence without a period, for <c>consulgen rules</c>.</summary>
    public string Title { get; } = title;

    /// <summary>True if the plan's steps avoid the risk, so that a blocked plan still shows them.</summary>
    public virtual bool StepsAvoidIt => false;

    /// <summary>True if the steps work, but someone must accept the result first.</summary>
    public virtual bool NeedsOnlyAcceptance => false;

    /// <summary>True if no steps can work, even if the risk is accepted.</summary>
    public virtual bool HasNoSteps => false;

    /// <summary>True if its warning is about something that users lose, whichever steps you follow.</summary>
    public virtual bool InterruptsServices => false;

    /// <summary>Whether only another inventory fixes its warning, and no step of the plan.</summary>
    public virtual bool NeedsOtherInventory(TopologyChange change) => false;

    /// <summary>Checks the difference between the inventories.</summary>
    public virtual void Check(TopologyChange change, Report report) { }

    /// <summary>Checks the plan's steps. Runs only if the plan has steps.</summary>
    public virtual void Check(TopologyChange change, ImmutableArray<Stage> stages, Report report) { }

    /// <summary>Reports a risk. See <see cref="Risk"/>.</summary>
    public delegate void Report(
        Severity severity,
        SourceSpan span,
        string message,
        string help,
        IEnumerable<string> hosts
    );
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
