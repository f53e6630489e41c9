using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A risk or a finding of <c>lint</c>, as a plan shows it.</summary>
/// <param name="Label">Such as <c>warning</c> or <c>accepted error</c>.</param>
/// <param name="Note">What follows the message: <c>help</c>, or the reason of an acceptance. Null for nothing.</param>
public sealed record PlanFinding(string Label, Finding Finding, (string Name, string Text)? Note)
{
    /// <summary>Whether it names who is affected.</summary>
    public bool NamesUsers { get; init; }

    /// <summary>Labels a finding with its severity, and notes its help.</summary>
    public static PlanFinding WithHelp(Finding finding) =>
        new(PlanText.Describe(finding.Severity), finding, finding.Help is null ? null : ("help", finding.Help));
}

/// <summary>The sentences of a plan, which all formats share.</summary>
public static class PlanText
{
    /// <summary>With more datacenters in one line, hosts are only counted.</summary>
    private const int MaxDatacenters = 2;

    /// <summary>The name of a value in JSON, such as <c>no-change</c>.</summary>
    public static string Describe<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    /// <summary>The first line: the verdict with its worst cause, or else with what the change costs.</summary>
    public static string Sentence(ChangePlan plan)
    {
        var decision = plan.Decision;
        if (decision.Verdict == Verdict.NoChange && plan.Base is not null)
            return $"No change since {plan.Base}.";
        if (decision.Verdict is not (Verdict.Safe or Verdict.ManualTasks) || plan.Deployment is null)
            return decision.Heading;
        var heading = $"{decision.Label}: {PlanCost.Describe(plan)}.";
        if (plan.HasManualTasks)
            return $"{heading} {DescribeFirstTask(plan)}";
        return NeedsOwnTools(plan)
            ? $"{heading} Your tools install the hosts, and `consulgen apply` does the rest."
            : heading;
    }

    private static string DescribeFirstTask(ChangePlan plan)
    {
        List<string> tasks = [.. plan.Before, .. plan.After];
        var number = tasks.Count == 1 ? "Manual step" : $"The first of {tasks.Count} manual steps,";
        var timing = plan.Before.IsEmpty ? "after" : "before";
        return $"{number} {timing} the deployment: {Sentences.First(tasks[0])}";
    }

    /// <summary>Whether a reviewer has no warning and no accepted risk to read.</summary>
    public static bool IsRoutine(ChangePlan plan) => plan.Verdict < Verdict.NotChecked;

    /// <summary>The size of each datacenter, and whether the old inventory can be trusted.</summary>
    public static IEnumerable<string> Summary(ChangePlan plan)
    {
        foreach (var line in ListSizes(plan.Change.Datacenters, plan.Change))
            yield return line;
        if (plan.NewerBranch is { } branch)
            yield return $"This branch is behind {branch}, which has changed the inventory since {plan.Base}. The plan "
                + $"shows only your changes. Merge {branch} to check them together.";
        if (plan.OldErrors is [var first, ..])
            yield return $"The old inventory has {Quantity.Format(plan.OldErrors.Length, "error")} (`{first.Rule}`), "
                + "so it may not describe the running cluster, and you can't build it for a rollback.";
    }

    /// <summary>The lines of <see cref="Summary"/> for the datacenters that keep their size.</summary>
    public static IEnumerable<string> UnchangedSizes(ChangePlan plan)
    {
        return ListSizes(plan.Change.Datacenters.Where(KeepsSize), plan.Change);

        bool KeepsSize(DatacenterChange datacenter)
        {
            if (datacenter.Old is null || datacenter.New is null)
                return false;
            var unchanged = datacenter with { Old = datacenter.New };
            return DescribeSize(datacenter, plan.Change) == DescribeSize(unchanged, plan.Change);
        }
    }

    private static IEnumerable<string> ListSizes(IEnumerable<DatacenterChange> datacenters, TopologyChange change) =>
        from datacenter in datacenters
        group datacenter.Name by DescribeSize(datacenter, change) into names
        select $"{HostNames.Short(names)}: {names.Key}";

    /// <summary>Risks that are a task for a person are left out, unless they block the plan.</summary>
    public static IEnumerable<PlanFinding> Findings(ChangePlan plan)
    {
        var risks = plan
            .Risks.Where(r => RiskCatalog.All[r.Rule].ManualTask is null || plan.Verdict == Verdict.Blocked)
            .ToList();
        foreach (var risk in risks.Where(r => !r.Users.IsEmpty))
            yield return PlanFinding.WithHelp(risk.ToFinding()) with { NamesUsers = true };
        var others = risks
            .Where(r => r.Users.IsEmpty)
            .GroupBy(r => (r.Rule, r.Severity, r.Span, r.Issue, r.Help))
            .SelectMany(similar => Merge([.. similar]), (_, risk) => risk.ToFinding());
        foreach (var finding in plan.Errors.Concat(others).Concat(plan.NewWarnings).OrderByDescending(f => f.Severity))
            yield return PlanFinding.WithHelp(finding);
        foreach (var (risk, reason, until) in plan.Accepted)
        {
            var note = ("accepted because", until is null ? reason : $"{reason} (until {until})");
            var label = "accepted " + Describe(risk.Severity);
            yield return new PlanFinding(label, risk.ToFinding(), note) { NamesUsers = !risk.Users.IsEmpty };
        }
    }

    /// <summary>Whether "Who is affected" comes first. An error in the inventory or the cluster is worse.</summary>
    public static bool LeadsWithUsers(List<PlanFinding> findings) =>
        findings.Exists(finding => finding.NamesUsers)
        && !findings.Exists(finding => finding is { NamesUsers: false, Finding.Severity: Severity.Error });

    /// <summary>Turns risks with one rule, position and fix into one, if they are about other hosts.</summary>
    private static List<Risk> Merge(List<Risk> similar)
    {
        var first = similar[0];
        var places = similar.SelectMany(risk => risk.Hosts, (risk, host) => (risk.Datacenter, host)).ToList();
        var datacenters = similar.Select(risk => risk.Datacenter).Except([first.Datacenter]).OfType<string>();
        var hosts = similar.SelectMany(risk => risk.Hosts).Except(first.Hosts);
        var others = HostNames.Short(datacenters.Any() ? datacenters : hosts, maxNames: 4);
        // Two risks for one host are about different things, such as two of its ports.
        if (others == "" || places.Distinct().Count() < places.Count)
            return [.. similar.DistinctBy(risk => risk.Message)];
        return [first with { Message = $"{first.Message} The same applies to {others}." }];
    }

    /// <summary>
    /// A line for each stage. Reloads share one, and so do actions in the cluster. If the team's own tools install the
    /// hosts, it has only their stages, because <c>apply</c> can't run between them.
    /// </summary>
    public static IEnumerable<string> Order(ChangePlan plan)
    {
        var stages = NeedsOwnTools(plan)
            ? plan.Stages.Where(s => !s.Hosts.IsEmpty || s.Action is StageAction.Snapshot or StageAction.OpenFirewalls)
            : plan.Stages;
        for (var rest = stages.ToList(); rest.Count > 0;)
        {
            var line = rest.TakeWhile((stage, i) => i == 0 || SharesLine(rest[0], stage)).ToList();
            var words = string.Join(", then ", line.Select(stage => Describe(stage, plan)));
            yield return words.Capitalize() + ".";
            rest = rest[line.Count..];
        }

        static bool SharesLine(Stage first, Stage next) =>
            first.Hosts.IsEmpty
                ? next.Hosts.IsEmpty && next.Action != StageAction.Prune
                : first.Action == StageAction.Reload && next.Action == StageAction.Reload;
    }

    /// <summary>The last line: how to roll back, or how to accept a risk. Null if there is nothing to say.</summary>
    public static string? Closing(ChangePlan plan)
    {
        var errors = plan.Risks.Where(r => r.Severity == Severity.Error).Select(r => RiskCatalog.All[r.Rule]).ToList();
        if (errors.Count > 0 && plan.Errors.IsEmpty && errors.TrueForAll(r => r.CanBeAccepted))
            return "To deploy it anyway, add this to the new inventory: `risks: ["
                + string.Join(", ", errors.Distinct().Select(r => $"{{ accept: {r.Name}, reason: ... }}"))
                + "]`";
        if (plan.Deployment is null || plan.Change.Old.Datacenters.IsEmpty)
            return null;
        if (DescribeIrreversible(plan) is { } irreversible)
            return irreversible;
        return plan.Change.Datacenters.SelectMany(ServerUpgrades.OfServers).Any()
            ? "To roll back, revert the commit, accept the risk `version-downgraded`, and apply that plan."
            : "To roll back, revert the commit and apply that plan.";
    }

    /// <summary>Why reverting the commit doesn't undo the plan. Null if it does.</summary>
    public static string? DescribeIrreversible(ChangePlan plan)
    {
        var upgrades = plan.Change.Datacenters.SelectMany(ServerUpgrades.OfServers).Select(g => g.Key);
        if (upgrades.Where(u => UpgradePath.MinorsAhead(u.New, u.Old) > 0).ToList() is [var upgrade, ..])
            return "Reverting the commit can't roll this back, because servers can't be downgraded. Restore the "
                + $"snapshot on empty servers with Consul {upgrade.Old}.";
        if (plan.Change.ReplacesSecrets)
            return "Deployments refuse older secrets. To roll back, revert only the inventory, and run `prepare`.";
        if (plan.Change.Datacenters.FirstOrDefault(d => d is { IsLive: true, New: null }) is { } removed)
            return $"Reverting the commit starts an empty {removed.Name}. To get its data back, save a snapshot first.";
        return plan.ChangesGenerator
            ? "To roll back, revert the commit. An older ConsulGen needs `--allow-downgrade`, and can't read a newer "
                + "format of the deployment state."
            : null;
    }

    /// <summary>Such as <c>web[1:3]</c>, <c>web1 in dc2</c> or <c>60 clients in dc[1:3]</c>.</summary>
    internal static string Describe(IEnumerable<Host> hosts, TopologyChange change)
    {
        var datacenters = hosts.GroupBy(h => h.Datacenter).ToList();
        if (datacenters.Count > MaxDatacenters)
        {
            var roles = hosts.GroupBy(HostChange.RoleOf).Select(role => Topology.DescribeCount(role, role.Key));
            return $"{string.Join(" and ", roles)} in {HostNames.Short(datacenters.Select(d => d.Key))}";
        }

        return string.Join(" and ", datacenters.Select(NameHosts));

        string NameHosts(IGrouping<string, Host> datacenter)
        {
            var serversFirst = datacenter.OrderBy(host => host is not Agent { IsServer: true });
            var sorted = serversFirst.ThenBy(host => host.Name, NaturalOrder.Instance);
            var names = HostNames.Short(sorted.Select(host => host.Name), maxNames: 5);
            return change.Datacenters.Length > 1 ? $"{names} in {datacenter.Key}" : names;
        }
    }

    /// <summary>Whether hosts change that the team's own tools install.</summary>
    public static bool NeedsOwnTools(ChangePlan plan) =>
        plan.Change.New.Deploy.HasExternalHosts && plan.Stages.Any(s => !s.Hosts.IsEmpty);

    private static string Describe(Stage stage, ChangePlan plan)
    {
        var hosts = Describe(stage.Hosts, plan.Change);
        if (stage.Action == StageAction.Restart && ChangesSupervisorProgram(stage, plan.Change))
            hosts += " (under supervisor, with `supervisorctl update`)";
        var isServer = stage.Hosts is [Agent { IsServer: true }, ..];
        var pace = DescribePace(stage);
        var outcome = DescribeOutcome(stage);
        var votes = stage.Hosts.All(h => h is Agent { IsServer: true } server && Voters.MayVote(server));
        var wait = votes ? $", and wait until {(stage.Hosts.Length > 1 ? "each" : "it")} votes" : "";
        return stage.Action switch
        {
            StageAction.OpenFirewalls => "open the firewalls for new hosts",
            StageAction.RotateGossipKey => "switch the running agents to the new gossip key",
            StageAction.WriteAcl => "write the ACL policies and tokens",
            StageAction.Snapshot => "take a snapshot",
            StageAction.Bootstrap => $"start {hosts}, and wait for a leader",
            StageAction.Add => $"add {hosts}{pace}{wait}{outcome}",
            StageAction.Replace => $"replace {hosts}{pace}{wait}{outcome}",
            StageAction.UpdateFiles => $"update the files of {hosts}",
            StageAction.UpdateFirewalls => $"update the firewalls of {hosts}",
            StageAction.Reload when stage.Hosts is [Agent, _, _, ..] => $"reload {hosts} (one first, then all others)",
            StageAction.Reload => $"reload {hosts}",
            StageAction.Restart when isServer && stage.Batches > 1 =>
                $"restart {hosts}{pace}, the leader last{outcome}",
            StageAction.Restart => $"restart {hosts}{pace}{outcome}",
            StageAction.Remove => $"remove {hosts}{pace}{outcome}",
            StageAction.WriteEntries => "write the configuration entries",
            StageAction.EstablishPeerings => "establish the peerings",
            StageAction.WriteKeys => "write the keys and prepared queries",
            StageAction.RegisterServices => "register the external services",
            _ => "delete " + NameDeletedObjects(plan),
        };
    }

    /// <summary><c>supervisorctl restart</c> would keep the old command, because it doesn't read the file.</summary>
    private static bool ChangesSupervisorProgram(Stage stage, TopologyChange change)
    {
        var supervised = stage.Hosts.Where(host => host is Agent { Install.Supervisor: true });
        var paths = supervised.Select(host => host.BundlePath).ToHashSet();
        return paths.Count > 0
            && change.Agents.Any(agent =>
                paths.Contains(agent.Agent.BundlePath)
                && agent.Files.Any(file => file is { Kind: FileKind.Unit, Effect: FileEffect.Restart })
            );
    }

    private static string DescribePace(Stage stage)
    {
        if (stage.Batches == 1)
            return "";
        return stage.Batches == stage.Hosts.Length ? ", one at a time" : $" in {stage.Batches} batches";
    }

    private static string DescribeOutcome(Stage stage)
    {
        if (stage.StopsWrites)
            return ". Writes fail meanwhile";
        return stage.Voters is { } voters ? $" ({Quantity.Format(voters, "voter")})" : "";
    }

    private static string NameDeletedObjects(ChangePlan plan)
    {
        var deleted = plan.Changes.Where(c => c is { Kind: DifferenceKind.Removed, PruneNames.IsEmpty: false });
        return HostNames.Short(deleted.Select(c => c.Title).DefaultIfEmpty("old policies"), maxNames: 3);
    }

    /// <summary>Such as <c>3 -> 5 servers, tolerates 1 -> 2 server failures, 20 clients</c>.</summary>
    private static string DescribeSize(DatacenterChange datacenter, TopologyChange change)
    {
        var old = datacenter.Old ?? datacenter.New!;
        var next = datacenter.New ?? datacenter.Old!;
        var before = Voters.QuorumOf(old);
        var after = Voters.QuorumOf(next);
        var oldServers = old.ServerCount;
        var newServers = next.ServerCount;
        var allVote = before.Voters == oldServers && after.Voters == newServers;
        string?[] parts =
        [
            datacenter.Old is null && !change.IsTakeover ? "new" : null,
            datacenter.New is null ? "removed" : null,
            Count(oldServers, newServers, "server"),
            allVote ? null : Count(before.Voters, after.Voters, "voter"),
            after.Voters == 0 ? null : "tolerates " + Count(before.Tolerance, after.Tolerance, "server failure"),
            CountClients(c => c.Pool is null, "client"),
            CountClients(c => c.Pool is not null, "client pool"),
        ];
        return string.Join(", ", parts.OfType<string>());

        string? CountClients(Func<Agent, bool> counts, string noun) =>
            old.Clients.Any(counts) || next.Clients.Any(counts)
                ? Count(old.Clients.Count(counts), next.Clients.Count(counts), noun)
                : null;

        static string Count(int before, int after, string noun) =>
            (before == after ? "" : $"{before} -> ") + Quantity.Format(after, noun);
    }
}
