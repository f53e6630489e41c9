using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

/// <summary>Looks for one problem in each datacenter of a running cluster. Checks have no state.</summary>
public abstract class AuditCheck(string? name = null) : DocumentedRule(name)
{
    internal abstract void Check(ObservedDatacenter datacenter, CheckRun run);
}

/// <summary>
/// What one check sees and finds in one datacenter. A check gets each answer through <see cref="Read"/>, so it can't
/// pass without its data.
/// </summary>
internal sealed class CheckRun(AuditCheck check, ObservedDatacenter datacenter, ClusterModel model)
{
    private bool _hasSeenData;
    private bool _hasMissedData;

    public ClusterModel Model { get; } = model;

    /// <summary>When the cluster was read.</summary>
    public DateTimeOffset Now => Model.Cluster.Time;

    public List<AuditFinding> Findings { get; } = [];

    /// <summary>Why data is missing, and the agent that it is about, if any.</summary>
    public List<(string Problem, string? Agent)> Problems { get; } = [];

    /// <summary>
    /// Whether the check applies. False if the datacenter has nothing for this check, such as tokens without ACLs.
    /// </summary>
    public bool Applies => _hasSeenData || !_hasMissedData;

    /// <summary>
    /// Returns the answer's value, or null if there is nothing to check. If the value is missing because reading it
    /// failed, the check counts as not checked.
    /// </summary>
    public T? Read<T>(Observation<T> answer, ObservedAgent? agent = null)
        where T : class
    {
        if (answer.Problem is not null)
            Skip(answer.Problem, agent);
        _hasSeenData = _hasSeenData || answer.Value is not null;
        _hasMissedData = _hasMissedData || answer.Value is null;
        return answer.Value;
    }

    /// <summary>The answers of all agents that have one.</summary>
    public List<(ObservedAgent Agent, T Value)> ReadEach<T>(Func<ObservedAgent, Observation<T>> select)
        where T : class
    {
        // If the Raft peers couldn't be read, the other servers weren't asked, so the answers are incomplete.
        if (datacenter.RaftPeers.Problem is { } problem)
            Skip(problem);
        var answers = new List<(ObservedAgent, T)>();
        foreach (var agent in datacenter.Agents)
            if (Read(select(agent), agent) is { } value)
                answers.Add((agent, value));
        return answers;
    }

    /// <summary>Marks the check as not checked.</summary>
    public void Skip(string problem, ObservedAgent? agent = null) => Problems.Add((problem, agent?.Name));

    /// <summary>Reports objects. Findings with the same texts become one, also across datacenters.</summary>
    /// <param name="kind">What the names are, such as "servers".</param>
    /// <param name="names">If there are none, nothing is reported.</param>
    /// <param name="severity">If it is lower than that of the check.</param>
    public void Report(string message, string help, string kind, IEnumerable<string> names, Severity? severity = null)
    {
        if (names.ToImmutableArray() is [_, ..] objects)
            Findings.Add(new AuditFinding(check.Name, severity ?? check.Severity, message, help, kind, objects));
    }

    /// <summary>Reports the datacenter as a whole.</summary>
    public void Report(string message, string help, Severity? severity = null) =>
        Report(message, help, AuditFinding.Datacenters, [datacenter.Name], severity);

    /// <summary>Reports a setting of one agent.</summary>
    public void Report(string message, string help, ObservedAgent agent, Severity? severity = null) =>
        Report(message, help, "configured on", [agent.Name], severity);
}
