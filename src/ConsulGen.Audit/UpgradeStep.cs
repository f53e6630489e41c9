using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Audit;

/// <summary>What breaks at one step of an upgrade, by the knowledge that <c>plan</c> uses for an inventory.</summary>
internal sealed class UpgradeStep(UpgradeHop hop) : AuditCheck(CheckName)
{
    /// <summary>This check has no page of its own. It uses that of the risk with the same name.</summary>
    public const string CheckName = "upgrade-unprepared";

    public override Severity Severity => Severity.Error;

    public UpgradeHop Hop { get; } = hop;

    /// <summary>The steps from the oldest version that runs, in its edition. Empty if none is older.</summary>
    public static ImmutableArray<UpgradeStep> Find(ClusterModel model, ConsulVersion target)
    {
        if (model.Hosts.MinBy(host => host.Version)?.Version is not { } oldest || oldest >= target)
            return [];
        var hops = UpgradePath.FindHops(oldest, target.InEdition(oldest.Edition));
        return [.. hops.Select(step => new UpgradeStep(step))];
    }

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        KnownBugs.RequireModel(datacenter, run);
        var older = run.Model.ListAgents(datacenter).Where(a => a.Agent.Version < Hop.To).ToList();
        foreach (var note in UpgradeNote.All.Where(n => Hop.Crosses(n.Release.Since)))
            CheckNote(note, datacenter, [.. older.Where(a => !a.Agent.Version.Has(note.Release))], run);
        foreach (var (host, agent, modeled) in older)
        {
            var before = WithVersion(agent, agent.Version > Hop.From ? agent.Version : Hop.From);
            var after = WithVersion(agent, Hop.To);
            foreach (var change in DefaultChanges.All.Where(d => host.Settings is not null && d.Affects(before, after)))
                run.Report(
                    $"The default of `{change.Key}` changes from {change.In(before.Version)} to {change.In(Hop.To)}. "
                        + change.Consequence,
                    change.Help,
                    "agents",
                    host.Names,
                    Severity.Info
                );
            // Only new bugs that need no attacker are reported. A vulnerability is no reason against an upgrade, and
            // known-bad-release reports the bugs that the agent already has.
            foreach (var issue in KnownIssue.In(Hop.To).Where(i => !i.NeedsAttacker && !i.IsIn(agent.Version)))
                if (issue.Affects(after, modeled, run.Model.Whole))
                    run.Report(
                        $"Consul {Hop.To} has a known bug. {issue.Consequence}",
                        issue.Fix(after, modeled, run.Model.Whole),
                        "agents",
                        host.Names,
                        Severity.Warning
                    );
        }

        if (older is [var first, ..])
            CheckKeys(first.Datacenter, run);
    }

    private static Agent WithVersion(Agent agent, ConsulVersion version) =>
        agent with { Install = agent.Install with { Version = version } };

    private static void CheckNote(
        UpgradeNote note,
        ObservedDatacenter datacenter,
        List<ModelAgent> agents,
        CheckRun run
    )
    {
        if (agents.Count == 0)
            return;
        // The note about legacy ACLs can't see tokens in a topology, so this reads them from the cluster.
        if (note.Release == Feature.LegacyAclsGone)
        {
            var legacy = (run.Read(datacenter.Tokens)?.Created ?? []).Where(t => t.Legacy).Select(t => t.AccessorId);
            run.Report(note.Consequence, "Replace them with tokens that have policies.", "tokens", legacy);
            return;
        }

        var severity = note.Before ?? Severity.Error;
        var affected = agents.Where(a => note.Affects(a.Agent)).SelectMany(a => a.Host.Names);
        run.Report(note.Consequence, note.Help, "agents", affected, severity);
        if (!note.AffectsCluster(run.Model.Whole))
            return;
        // To name the affected entries, test each one in a topology that contains nothing else.
        var entries = (run.Model.Cluster.ConfigEntries.Value ?? [])
            .Where(entry => note.AffectsCluster(ClusterModel.Create([], [entry])))
            .Select(entry => $"{entry["Kind"]}/{entry["Name"]}");
        run.Report(note.Consequence, note.Help, "entries", entries.DefaultIfEmpty("several"), severity);
    }

    private void CheckKeys(Datacenter datacenter, CheckRun run)
    {
        var help = string.Join(' ', UpgradeNote.ForKeys(Hop, UpgradeNote.KeysOf(datacenter)));
        if (help.Length > 0)
            run.Report($"Consul {Hop.To} has new names for settings that agents use.", help, Severity.Info);
        if (AgentKeys.Instance.All.Any(k => k is { IsInternal: false, Removed: { } removed } && Hop.Crosses(removed)))
            run.Skip(
                "Agents refuse to start with a key that their version has removed, and the API doesn't show their "
                    + "files. Before each step, run: consulgen lint DIRECTORY --consul-version VERSION"
            );
    }
}
