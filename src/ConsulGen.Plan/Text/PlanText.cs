namespace ConsulGen.Plan;

/// <summary>Texts that several plan formats share.</summary>
public static class PlanText
{
    /// <summary>The verdict in JSON.</summary>
    public static string Describe(Verdict verdict) =>
        verdict switch
        {
            Verdict.NoChange => "no-change",
            Verdict.Safe => "safe",
            Verdict.SafeInOrder => "safe-in-order",
            _ => "blocked",
        };

    public static string Sentence(ChangePlan plan) =>
        plan.Verdict switch
        {
            Verdict.NoChange => "Nothing changes.",
            Verdict.Blocked when !plan.Errors.IsEmpty =>
                $"Blocked: the new inventory has {Quantity.Format(plan.Errors.Length, "error")}.",
            Verdict.Blocked => "Blocked: this change would break the running cluster.",
            _ when plan.AcceptsError => "Risky, but allowed by `risks` in the inventory. Follow the steps in order.",
            _ when StopsWrites(plan) =>
                "Causes an outage: writes fail while a server is down. Follow the steps in order.",
            Verdict.Safe when IsDisruptive(plan) && !IsBatched(plan) =>
                "Can interrupt your services. Read the warnings first.",
            _ when IsDisruptive(plan) =>
                "Can interrupt your services. Read the warnings, then follow the steps in order.",
            _ when IsUnresolved(plan) =>
                "Risky: the steps don't fix every warning. Read the warnings, then follow the steps in order.",
            _ when !plan.NewWarnings.IsEmpty && (plan.Verdict == Verdict.SafeInOrder || IsBatched(plan)) =>
                "Read the warnings, then follow the steps in order.",
            Verdict.SafeInOrder => "Safe if you follow the steps in order.",
            _ when IsBatched(plan) => "Safe if you do one step at a time.",
            _ when HasWarnings(plan) => "Safe, but read the warnings first. You can update the hosts in any order.",
            _ => "Safe. You can update the hosts in any order.",
        };

    public static bool HasWarnings(ChangePlan plan) => !plan.NewWarnings.IsEmpty || WarningRules(plan).Any();

    private static bool IsDisruptive(ChangePlan plan) => WarningRules(plan).Any(r => r.InterruptsServices);

    private static bool IsUnresolved(ChangePlan plan) =>
        WarningRules(plan).Any(r => r.NeedsOtherInventory(plan.Change));

    private static IEnumerable<RiskRule> WarningRules(ChangePlan plan) =>
        plan.Risks.Where(r => r.Severity == Severity.Warning).Select(r => RiskCatalog.All[r.Rule]).Distinct();

    private static bool IsBatched(ChangePlan plan) => plan.Stages.Any(s => s.IsBatched);

    /// <summary>A removed datacenter needs no writes.</summary>
    private static bool StopsWrites(ChangePlan plan) =>
        plan
            .Stages.SelectMany(s => s.Steps)
            .Any(s =>
                s.Quorum is { StopsWrites: true, Before.Voters: > 0 }
                && plan.Change.Datacenter(s.Datacenter) is { New.Servers.IsEmpty: false }
            );

    public static string Describe(HostChangeKind kind) =>
        kind switch
        {
            HostChangeKind.Added => "added",
            HostChangeKind.Changed => "changed",
            _ => "removed",
        };

    public static string Describe(FileChangeKind kind) =>
        kind switch
        {
            FileChangeKind.Added => "added",
            FileChangeKind.Changed => "changed",
            _ => "removed",
        };

    /// <summary>Null if the old inventory has none.</summary>
    public static string? OldErrors(ChangePlan plan) =>
        plan.OldErrors.IsEmpty
            ? null
            : $"The old inventory has {Quantity.Format(plan.OldErrors.Length, "error")}, so it may not describe the "
                + "running cluster, and you can't build it for a rollback. First run `consulgen lint "
                + $"{Shell.Word(plan.OldErrors[0].Span.Path)}`, fix the file, and plan again. If the cluster really "
                + "runs like that, add `# consulgen:ignore RULE reason` to that line instead.";

    public static string Role(string role, int count) =>
        (role, count) switch
        {
            ("load_balancer", 1) => "load balancer",
            ("load_balancer", _) => "load balancers",
            (_, 1) => role,
            _ => role + "s",
        };

    /// <summary>Such as <c>3 -> 5 servers, quorum 2 -> 3, tolerates 1 -> 2 server failures</c>.</summary>
    public static string Servers(DatacenterChange datacenter)
    {
        if (datacenter.Old is not { Servers.IsEmpty: false } old)
            return datacenter.New is { Servers.IsEmpty: false } added ? Servers(added) : "no servers";
        if (datacenter.New is not { Servers.IsEmpty: false } next)
            return $"{Quantity.Format(old.Servers.Length, "server")} -> none";
        var (before, after) = (Voters.QuorumOf(old), Voters.QuorumOf(next));
        return $"{Change(old.Servers.Length, next.Servers.Length)} "
            + $"{(next.Servers.Length == 1 ? "server" : "servers")}, "
            + (
                before.Voters == old.Servers.Length && after.Voters == next.Servers.Length
                    ? ""
                    : $"{Change(before.Voters, after.Voters)} {(after.Voters == 1 ? "voter" : "voters")}, "
            )
            + $"quorum {Change(before.Size, after.Size)}, tolerates {Change(before.Tolerance, after.Tolerance)} "
            + $"server {(after.Tolerance == 1 ? "failure" : "failures")}";
    }

    private static string Servers(Datacenter datacenter)
    {
        var quorum = Voters.QuorumOf(datacenter);
        return $"new, {Quantity.Format(datacenter.Servers.Length, "server")}, "
            + FormattableString.Invariant($"quorum {quorum.Size}, ")
            + $"tolerates {Quantity.Format(quorum.Tolerance, "server failure")}";
    }

    /// <summary>Such as <c>10 -> 12 clients</c>; null without clients.</summary>
    public static string? Clients(DatacenterChange datacenter)
    {
        var (before, after) = (datacenter.Old?.Clients.Length ?? 0, datacenter.New?.Clients.Length ?? 0);
        var count = Change(datacenter.Old is null ? after : before, after);
        return before + after == 0 ? null : $"{count} {(after == 1 ? "client" : "clients")}";
    }

    private static string Change(int before, int after) =>
        before == after ? FormattableString.Invariant($"{after}") : FormattableString.Invariant($"{before} -> {after}");

    /// <summary>Sentences before the first step. For a blocked plan, they replace the steps.</summary>
    public static IEnumerable<string> Introduction(ChangePlan plan)
    {
        if (plan.Stages.IsEmpty)
            yield break;
        if (plan.Verdict == Verdict.Blocked)
        {
            yield return "Careful steps can avoid the error. To get them, add this to the new inventory, and plan "
                + "again:";
            var rules = plan.Risks.Where(r => r.Severity == Severity.Error).Select(r => r.Rule).Distinct();
            yield return $"`risks: [{string.Join(", ", rules.Select(r => $"{{ accept: {r}, reason: ... }}"))}]`";
            yield break;
        }

        var steps = plan.Stages.SelectMany(s => s.Steps).ToList();
        var actions = steps.SelectMany(s => s.Actions.Concat(s.RollBack)).ToList();
        var commands = steps.SelectMany(s => s.WaitFor).Select(w => w.Command).OfType<StepAction>().ToList();
        if (steps.Exists(s => !s.Hosts.IsEmpty))
            yield return "On the hosts, work as root."
                + (
                    actions.Concat(commands).Any(a => a.NeedsToken)
                        ? " First run `read -rs CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN` there, and paste a "
                            + "management token."
                        : ""
                );
        if (commands.Count > 0)
            yield return "Text after `#` is the expected result. Repeat the command until you see it. If that takes "
                + "more than a few minutes, stop and find the cause.";
        if (actions.Exists(a => a.Text.Contains(plan.Change.Paths.Secrets, StringComparison.Ordinal) || a is WriteAcl))
            yield return $"The commands expect your cluster's existing secrets in `{plan.Change.Paths.Secrets}`. "
                + "Change that path if they are elsewhere.";
    }

    /// <summary>Sentences after the last step.</summary>
    public static IEnumerable<string> Closing(ChangePlan plan)
    {
        if (plan.Verdict == Verdict.Blocked)
            yield break;
        var steps = plan.Stages.SelectMany(s => s.Steps).ToList();
        if (steps.Count(s => !s.RollBack.IsEmpty) > 1)
            yield return "To roll back several steps, start with the last one that you did."
                + (
                    steps.Where(RestartsServerInRollBack).DistinctBy(s => (s.Datacenter, s.Hosts[0])).Skip(1).Any()
                        ? " After each server, wait until the cluster is healthy."
                        : ""
                );
        if (
            steps
                .SelectMany(s => s.Actions)
                .Any(a => a is CopyBundle && a.Text.Contains(plan.Change.Paths.Secrets, StringComparison.Ordinal))
        )
            yield return "When all is well, delete `~/consulgen-old*` and `~/consulgen-new*` on the hosts. They "
                + "contain secrets.";
    }

    private static bool RestartsServerInRollBack(Step step) =>
        step.Quorum is not null && step.RollBack.Any(a => a is InstallFiles);

    /// <summary>Such as <c>step 3</c>, <c>steps 3 and 4</c> or <c>steps 3 to 5</c>.</summary>
    public static string StepNumbers(int first, int last) =>
        first == last
            ? FormattableString.Invariant($"step {first}")
            : FormattableString.Invariant($"steps {first} {(last == first + 1 ? "and" : "to")} {last}");

    /// <summary>
    /// The numbers of the first and last step that the playbook does. Null if it does none, if there are other steps
    /// between them, if it would start while a server is stopped, or if it would do a later step too early.
    /// </summary>
    public static (int First, int Last)? PlaybookSteps(List<Step> steps)
    {
        var (first, last) = (steps.FindIndex(s => s.IsInPlaybook), steps.FindLastIndex(s => s.IsInPlaybook));
        if (first < 0 || !steps[first..last].TrueForAll(s => s.IsInPlaybook))
            return null;
        if (
            first > 0
            && steps[first - 1].Actions.Any(a => a is LeaveCluster)
            && steps[first - 1].Hosts.SequenceEqual(steps[first].Hosts)
        )
            return null;
        // It installs the files of all hosts, and loads firewall rules that block hosts which are still to leave.
        var later = steps[(last + 1)..].SelectMany(s => s.Actions).ToList();
        var isEarly =
            later.Exists(a => a is InstallFiles)
            || (later.Exists(a => a is LoadFirewall) && later.Exists(a => a is LeaveCluster));
        return isEarly ? null : (first + 1, last + 1);
    }
}

/// <summary>What changes on a group of hosts, as the text and Markdown formats print it.</summary>
public static class PlanChangeText
{
    /// <summary>In characters. A longer value is truncated.</summary>
    private const int MaxValue = 60;

    /// <summary>The number of hosts whose values are shown, if the values differ.</summary>
    private const int MaxHosts = 3;

    public static string Hosts(ChangePlan plan, ChangeGroup group) =>
        (plan.Change.Datacenters.Length > 1 ? group.Datacenter + ": " : "") + HostNames.Short(group.Hosts);

    /// <summary>Such as <c>new servers</c> or <c>restart</c>.</summary>
    public static string Effect(ChangeGroup group) =>
        group.Kind switch
        {
            HostChangeKind.Added => $"new {PlanText.Role(group.Role, group.Hosts.Length)}",
            HostChangeKind.Removed => $"removed {PlanText.Role(group.Role, group.Hosts.Length)}",
            _ when group is { Role: "server", Hosts.Length: > 1 } && Effect(group.Class) == "restart" =>
                "restart, one at a time",
            _ => Effect(group.Class),
        };

    /// <summary>Such as <c>removed configuration entry</c>.</summary>
    public static string Effect(ClusterChange change) =>
        $"{(change.Kind == HostChangeKind.Added ? "new" : PlanText.Describe(change.Kind))} {change.Noun}";

    /// <summary>The steps have the details of a procedure. For its host, it is a restart.</summary>
    public static string Effect(ChangeClass change) =>
        ChangeText.Describe(change == ChangeClass.Procedure ? ChangeClass.Restart : change);

    /// <summary>
    /// A row for each key, with values such as <c>3 -> 5 (used only to start a new cluster)</c>, or <c>+ 10.0.0.4</c>
    /// for a list. If the values differ between the hosts, the first hosts get a row each.
    /// </summary>
    public static IEnumerable<(string Key, string Values)> Rows(
        TopologyChange change,
        ChangeGroup group,
        ValueText text
    )
    {
        foreach (var (index, key) in group.Keys.Index())
        {
            var note = key.Note is null ? "" : $" ({key.Note})";
            var values = group.VaryingKeys.Contains(key.Path)
                ? group.KeysByHost.Take(MaxHosts).Select(keys => Values(change, keys[index], text)).ToList()
                : [Values(change, key, text)];
            var others = values.Count == 1 ? 0 : group.Hosts.Length - values.Count;
            if (others == 0 && values.TrueForAll(v => v == values[0]))
            {
                yield return (key.Path, values[0] + note);
                continue;
            }

            foreach (var (i, value) in values.Index())
                yield return (
                    $"{key.Path} of {group.Hosts[i]}",
                    i == 0 ? value + note
                    : i == values.Count - 1 && others > 0
                        ? $"{value}, and so on for {Quantity.Format(others, "more host")}"
                    : value
                );
        }
    }

    /// <summary>An item of a join list with its port. Null for the items of other lists.</summary>
    private static string? Endpoint(Value item, int defaultPort) =>
        defaultPort > 0 && JoinEntry.Parse(item) is { } entry
            ? Address.WithPort(entry.Host, entry.Port ?? defaultPort)
            : null;

    private static string Values(TopologyChange change, KeyChange key, ValueText text)
    {
        if (key.IsRename && Short(key.Old) == Short(key.New))
            return Short(key.New);
        if (key is { Old: SecretValue secret, New: SecretValue next } && secret.Name == next.Name)
            return $"{Source(change.Old)} -> {Source(change.New)}";
        if (key is { Old: ListValue old, New: ListValue now })
        {
            var (removed, added) = ListDifference.Create(old, now);
            if (removed.Length + added.Length > 0)
                return Difference(removed, added);
            if (old.Items.Length == now.Items.Length && Short(old) != Short(now))
                return "the same items in another order";
        }

        var (before, after) = (OrDefault(key.Old, key.Ports.Old.Number), OrDefault(key.New, key.Ports.New.Number));
        return before == after ? $"{after}, updated" : $"{before} -> {after}";

        string OrDefault(Value? value, int port) =>
            value is null && port > 0 && key.Ports.Old != key.Ports.New && (key.Old ?? key.New) is ScalarValue
                ? FormattableString.Invariant($"{port} (default)")
                : Short(value);
        string Difference(ImmutableArray<Value> removed, ImmutableArray<Value> added)
        {
            var kept = removed.Select(v => Endpoint(v, key.Ports.Old.Number)).OfType<string>().ToHashSet();
            kept.IntersectWith(added.Select(v => Endpoint(v, key.Ports.New.Number)).OfType<string>());
            string?[] parts =
            [
                Items("+", added.RemoveAll(v => kept.Contains(Endpoint(v, key.Ports.New.Number) ?? ""))),
                Items("-", removed.RemoveAll(v => kept.Contains(Endpoint(v, key.Ports.Old.Number) ?? ""))),
            ];
            return parts is [null, null] ? "the same addresses and ports" : string.Join("; ", parts.OfType<string>());
        }

        string Source(Topology topology) =>
            topology.SourceOf(secret.Name) is { } source ? $"{{ {text.Format(source)} }}" : "(hidden)";
        string? Items(string sign, IReadOnlyCollection<Value> values) =>
            values.Count == 0
                ? null
                : $"{sign} "
                    + TruncatedText.Truncate(string.Join(", ", values.Select(v => text.Format(v).Trim('"'))), MaxValue);
        string Short(Value? value) =>
            value is null
                ? "not set"
                : TruncatedText.Truncate(
                    value is ScalarValue ? text.Format(value).Trim('"') : text.Format(value),
                    MaxValue
                );
    }
}

/// <summary>Describes what a change needs.</summary>
public static class ChangeText
{
    public static string Describe(ChangeClass change) =>
        change switch
        {
            ChangeClass.NoEffect => "no restart",
            ChangeClass.Reload => "reload",
            ChangeClass.Restart => "restart",
            ChangeClass.Procedure => "several steps",
            _ => "leave and rejoin",
        };
}
