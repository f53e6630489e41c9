namespace ConsulGen.Lint;

internal sealed class UnpinnedVersion : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var unpinned = topology.Agents.Where(a => a.Install.Source["version"] is null).ToList();
        if (unpinned.Count == 0 || topology.Agents.FirstOrDefault(PinnedVersion.IsPinned) is not { } pinned)
            return;

        var place = unpinned[0].Span;
        report(
            place,
            $"{HostList.Summarize(unpinned)} {(unpinned.Count == 1 ? "has" : "have")} no `consul.version`, so "
                + $"ConsulGen assumes {ConsulVersion.Recommended}. This differs from {pinned.Name}, which runs "
                + $"{pinned.Version} (at {PinnedVersion.SpanOf(pinned).Describe(place)}).",
            "Set `consul.version` at the top of the inventory."
        );
    }
}
