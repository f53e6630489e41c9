namespace ConsulGen.Plan;

/// <summary>Hosts of one datacenter that share a step.</summary>
/// <param name="First">The change of the first agent.</param>
internal sealed record HostGroup(
    AgentChange First,
    ImmutableArray<Agent> Agents,
    ImmutableArray<StepAction> Actions,
    ImmutableArray<StepAction> RollBack
)
{
    public ImmutableArray<string> Hosts { get; } = [.. Agents.Select(a => a.Name)];

    public Step Step(string title) =>
        new(title, Hosts, Actions) { Datacenter = Agents[0].Datacenter, RollBack = RollBack };
}

internal static class HostGroups
{
    /// <summary>In the order of each group's first host.</summary>
    public static IEnumerable<HostGroup> Create(
        IEnumerable<AgentChange> changes,
        Func<AgentChange, ImmutableArray<StepAction>> actions,
        Func<AgentChange, ImmutableArray<StepAction>> rollBack
    ) =>
        changes
            .Select(c => (Change: c, c.Agent, Actions: actions(c), RollBack: rollBack(c)))
            .GroupBy(c =>
                (c.Agent.Datacenter, c.Agent.IsManaged, new ActionTexts(c.Actions), new ActionTexts(c.RollBack))
            )
            .Select(g =>
                new HostGroup(g.First().Change, [.. g.Select(c => c.Agent)], g.First().Actions, g.First().RollBack)
            );

    /// <summary>Equal if the texts of all actions are.</summary>
    private readonly struct ActionTexts(ImmutableArray<StepAction> actions) : IEquatable<ActionTexts>
    {
        /// <summary>Hosts differ in their first actions. Hundreds of equal firewall rules can follow.</summary>
        private const int Hashed = 16;

        private readonly ImmutableArray<StepAction> _actions = actions;

        public bool Equals(ActionTexts other)
        {
            if (_actions == other._actions)
                return true;
            if (_actions.Length != other._actions.Length)
                return false;
            for (var i = 0; i < _actions.Length; i++)
                if (_actions[i].Text != other._actions[i].Text)
                    return false;
            return true;
        }

        public override bool Equals(object? obj) => obj is ActionTexts other && Equals(other);

        public override int GetHashCode()
        {
            var hash = new HashCode();
            hash.Add(_actions.Length);
            foreach (var action in _actions.AsSpan()[..Math.Min(_actions.Length, Hashed)])
                hash.Add(action.Text, StringComparer.Ordinal);
            return hash.ToHashCode();
        }
    }
}
