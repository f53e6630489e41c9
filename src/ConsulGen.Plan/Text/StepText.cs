namespace ConsulGen.Plan;

/// <summary>A command with its expected result, or sentences.</summary>
public readonly record struct StepLine(string Text, bool IsCommand = false);

/// <summary>A step as the text and Markdown formats print it.</summary>
/// <param name="Before">Sentences about this step and some that follow it.</param>
/// <param name="Title">With the hosts, such as <c>Add server4. On server4:</c>.</param>
/// <param name="RollBackHeading">Such as <c>Roll back on server4:</c>.</param>
/// <param name="RollBack">Empty if there is nothing to undo.</param>
public sealed record StepText(
    ImmutableArray<string> Before,
    int Number,
    string Title,
    ImmutableArray<StepLine> Lines,
    string RollBackHeading,
    ImmutableArray<StepLine> RollBack
)
{
    /// <summary>Comments line up if their commands are at most this long.</summary>
    private const int CommentColumn = 60;

    /// <summary>In characters, for a rollback in one line.</summary>
    private const int MaxRollBack = 80;

    /// <summary>Of the rules for a host's firewall. If there are more, only the first one is printed.</summary>
    private const int MaxRules = 10;

    /// <summary>Of the commands that copy files to hosts. If there are more, only the first one is printed.</summary>
    private const int MaxCopies = 40;

    /// <summary>The rollback in one line. Null if it is long, or has more than commands.</summary>
    public string? ShortRollBack =>
        RollBack.All(l => l.IsCommand)
        && string.Join("; ", RollBack.Select(l => l.Text)) is { Length: <= MaxRollBack } line
            ? line
            : null;

    /// <summary>Empty for a blocked plan.</summary>
    /// <param name="isVerbose">Every command, even if hundreds are alike.</param>
    public static ImmutableArray<StepText> FromPlan(ChangePlan plan, bool isVerbose)
    {
        if (plan.Verdict == Verdict.Blocked)
            return [];
        var texts = ImmutableArray.CreateBuilder<StepText>();
        var playbook = PlanText.PlaybookSteps([.. plan.Stages.SelectMany(s => s.Steps)]);
        var renamed = plan
            .Change.Agents.Where(a => a.Old is { } old && old.Name != a.Name)
            .ToLookup(a => (a.Agent.Datacenter, a.Name), a => a.Old?.Name);
        foreach (var stage in plan.Stages)
        {
            var (first, last) = (texts.Count + 1, texts.Count + stage.Steps.Length);
            foreach (var (index, step) in stage.Steps.Index())
            {
                var before = new List<string>();
                // For one step on one host, the playbook saves no work.
                if (playbook is var (from, to) && from == first + index && (from < to || step.Hosts.Length > 1))
                    before.Add(Shortcut(plan, from, to));
                var notes = step.Notes;
                if (first == last)
                    notes = [.. stage.Notes, .. notes];
                else if (index == 0 && !stage.Notes.IsEmpty)
                    before.Add($"For {PlanText.StepNumbers(first, last)}: {string.Join(' ', stage.Notes)}");
                var leader = step.LeaderCheck is { } check
                    ? CheckLeader(check, first + NextServer(index), last)
                    : [];
                var hosts = HostNames.Short(
                    step.ShowsOldNames
                        ? step.Hosts.Select(h => renamed[(step.Datacenter, h)].FirstOrDefault() ?? h)
                        : step.Hosts
                );
                texts.Add(
                    new StepText(
                        [.. before],
                        first + index,
                        $"{step.Title}. On {Place(step, hosts, plan)}:",
                        [.. notes.Select(n => new StepLine(n)), .. leader, .. Body(step, isVerbose)],
                        // Commands for other hosts can stand between the step's own commands and its rollback.
                        step.WaitFor.Any(w => w.Host is not null) ? $"Roll back on {hosts}:" : "Roll back:",
                        [.. Describe(step.RollBack, isVerbose)]
                    )
                );
            }

            // A server that leaves and joins again has two steps, and only the first one checks for the leader.
            int NextServer(int index) =>
                index + 1 + stage.Steps.Skip(index + 1).TakeWhile(s => s.LeaderCheck is null).Count();
        }

        return texts.ToImmutable();
    }

    private static string Place(Step step, string hosts, ChangePlan plan) =>
        step.Hosts.IsEmpty
            ? step.Place
            : hosts + (plan.Change.Datacenters.Length > 1 && step.Datacenter.Length > 0 ? $" ({step.Datacenter})" : "");

    private static string Shortcut(ChangePlan plan, int first, int last)
    {
        var paths = plan.Change.Paths;
        var playbook = paths.Playbook(withSecrets: !plan.Change.New.RequiredSecrets.IsEmpty);
        var steps = plan.Stages.SelectMany(s => s.Steps).Take((first - 1)..last);
        var binaries = string.Join(
            " and ",
            steps.SelectMany(s => s.Actions).OfType<InstallConsul>().Select(c => $"`~/consul/{c.Version}/consul`")
                .Distinct()
        );
        var prepare = binaries.Length == 0 ? "" : $"put the Consul binary on your machine at {binaries}. Then ";
        return $"If you use Ansible, {prepare}run this instead of {PlanText.StepNumbers(first, last)}: "
            + $"`{paths.New.Build} && {playbook}`";
    }

    /// <param name="next">The number of the first step of the servers that follow.</param>
    /// <param name="last">The number of their last step.</param>
    private static ImmutableArray<StepLine> CheckLeader(LeaderCheck check, int next, int last)
    {
        var later = $"this server goes last: do {PlanText.StepNumbers(next, last)} now.";
        var advice = (next <= last, check.Transfer is not null) switch
        {
            (true, false) => $"{later} Then continue here.",
            (true, true) => $"{later} Then run `{check.Transfer}` and continue here.",
            (false, true) => $"run `{check.Transfer}` first.",
            _ => null,
        };
        return advice is null ? [] : [Describe(check.Query), new StepLine("If it prints `leader = true`, " + advice)];
    }

    private static IEnumerable<StepLine> Body(Step step, bool isVerbose)
    {
        // A check has no actions: its conditions are the commands to run.
        if (step.Actions.IsEmpty && step.WaitFor.All(w => step.Hosts.Contains(w.Host ?? "")))
            return WithComments(step.WaitFor);
        return
        [
            .. step is { Hosts.Length: > 1, GroupNote: { } note } ? [new(note)] : ImmutableArray<StepLine>.Empty,
            .. Describe(step.Actions, isVerbose),
            .. Waiting(step),
        ];
    }

    private static IEnumerable<StepLine> Waiting(Step step)
    {
        var conditions = step.WaitFor.DistinctBy(w => (w.Host, w.Command, w.Expected)).ToList();
        var tasks = conditions.Where(c => c.Instruction is not null);
        return conditions
            .Where(c => c.Instruction is null)
            .GroupBy(w => w.Command is null ? null : w.Host)
            .SelectMany((group, index) =>
                group.Key switch
                {
                    null => group.Select(c => new StepLine($"Wait until {c.Expected}.")),
                    // The reader is still on the step's own host.
                    var host when index == 0 && !step.Actions.IsEmpty && step.Hosts is [var own] && own == host =>
                        WithComments([.. group]),
                    var host => WithComments([.. group])
                        .Prepend(new($"Wait for {(group.Count() == 1 ? "this result" : "these results")} on {host}:")),
                }
            )
            .Concat(tasks.SelectMany(c => new[] { new($"On {c.Host}, {c.Instruction}:"), Describe(c.Command ?? "") }));
    }

    private static IEnumerable<StepLine> WithComments(ImmutableArray<WaitCondition> conditions)
    {
        var lines = conditions
            .Select(c =>
            {
                var (command, expected) = c.Summary ?? (c.Command ?? "", c.Expected);
                var line = Describe(command);
                if (line.IsCommand && c.Delay > 0)
                    line = line with { Text = FormattableString.Invariant($"sleep {c.Delay}; {line.Text}") };
                return (Line: line, Expected: expected);
            })
            .ToList();
        var column = lines.Select(l => l.Line.Text.Length).Where(l => l <= CommentColumn).DefaultIfEmpty().Max();
        return lines.Select(l => l.Line with { Text = $"{l.Line.Text.PadRight(column)}   # {l.Expected}" });
    }

    private static StepLine Describe(StepAction action) =>
        action.ManualTask is { } task
            ? new StepLine($"By hand: {task}.")
            : new StepLine(action.Text, IsCommand: true);

    private static IEnumerable<StepLine> Describe(ImmutableArray<StepAction> actions, bool isVerbose)
    {
        var count = actions.Count(IsRepeated);
        var isShortened = !isVerbose && count > (actions.Any(a => a is CopyBundle) ? MaxCopies : MaxRules);
        var first = actions.FirstOrDefault(IsRepeated);
        foreach (var action in actions.Where(a => !isShortened || !IsRepeated(a) || ReferenceEquals(a, first)))
        {
            yield return Describe(action);
            if (isShortened && ReferenceEquals(action, first))
                yield return new StepLine(
                    FormattableString.Invariant($"Run {count - 1} more commands like this one. ")
                        + "`consulgen plan --verbose` prints them."
                );
        }

        static bool IsRepeated(StepAction action) => action is AllowNetwork or CopyBundle { IsForHosts: true };
    }
}
