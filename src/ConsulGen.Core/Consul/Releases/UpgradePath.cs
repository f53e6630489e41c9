namespace ConsulGen.Core;

/// <summary>
/// The documented steps of an upgrade. Source: Consul's documentation "Upgrade instructions", general path and
/// dedicated instructions, as of 2.0. Distances count minor releases: 1.8 and 1.10 are two apart, and 2.0 follows 1.22.
/// </summary>
public static class UpgradePath
{
    private const int LastMinorOfOne = 22;

    /// <summary>The largest distance of one step.</summary>
    private const int MaxAhead = 2;

    /// <summary>The distance between Enterprise's long-term releases, which support a direct step.</summary>
    private const int MaxAheadInEnterprise = 3;

    /// <summary>Stands for the newest patch of a minor release.</summary>
    private const int NewestPatch = int.MaxValue;

    /// <summary>
    /// Paths with their own instructions. The first starts at 0.8.5, and the fourth can replace the third.
    /// </summary>
    private static readonly ImmutableArray<(ConsulVersion From, ConsulVersion To, ConsulVersion Stop)> Dedicated =
    [
        (ConsulVersion.Oldest, new(1, 2, 3), new(1, 2, 4)),
        (new(1, 2, 4), new(1, 6, 9), new(1, 6, 10)),
        (new(1, 6, 9), new(1, 8, 18), new(1, 8, 19)),
        (new(1, 8, 0), new(1, 9, 17), new(1, 10, 12)),
    ];

    /// <summary>The first release of each line, up to the newest known one.</summary>
    public static IEnumerable<ConsulVersion> Lines =>
        Enumerable
            .Range(Index(ConsulVersion.Oldest), MinorsAhead(ConsulVersion.Newest, ConsulVersion.Oldest) + 1)
            .Select(Line);

    /// <summary>How many minor releases the first is newer. Negative if it is older.</summary>
    public static int MinorsAhead(ConsulVersion first, ConsulVersion second) => Index(first) - Index(second);

    /// <summary>Whether the distance is longer than any documented step.</summary>
    public static bool AreTooFarApart(ConsulVersion older, ConsulVersion newer) =>
        MinorsAhead(newer, older) > (older.IsEnterprise && newer.IsEnterprise ? MaxAheadInEnterprise : MaxAhead)
        && !Dedicated.Any(d =>
            older >= d.From && older <= d.To && newer.Major == d.Stop.Major && newer.Minor == d.Stop.Minor
        );

    /// <summary>The oldest release that can be upgraded to this one in one step.</summary>
    public static ConsulVersion OldestSource(ConsulVersion release) =>
        Lines
            .Concat(Dedicated.Select(d => d.From))
            .Where(source => !AreTooFarApart(source with { Edition = release.Edition }, release))
            .DefaultIfEmpty(release)
            .Min();

    /// <summary>The steps from one release to a newer one.</summary>
    public static ImmutableArray<UpgradeHop> FindHops(ConsulVersion from, ConsulVersion to)
    {
        var hops = ImmutableArray.CreateBuilder<UpgradeHop>();
        while (AreTooFarApart(from, to))
        {
            var stop = StopAfter(from, to);
            var name =
                stop.Patch == NewestPatch
                    ? $"the newest {stop.Major}.{stop.Minor}"
                    : stop.ToString();
            hops.Add(new UpgradeHop(from, stop, name));
            from = stop;
        }

        hops.Add(new UpgradeHop(from, to, to.ToString()));
        return hops.ToImmutable();
    }

    private static ConsulVersion StopAfter(ConsulVersion from, ConsulVersion to)
    {
        foreach (var (first, last, stop) in Dedicated)
            if (from >= first && from <= last && stop < to)
                return stop with { Edition = from.Edition };
        return Line(Index(from) + MaxAhead) with { Patch = NewestPatch, Edition = from.Edition };
    }

    private static ConsulVersion Line(int index) =>
        index <= LastMinorOfOne ? new ConsulVersion(1, index, 0) : new ConsulVersion(2, index - LastMinorOfOne - 1, 0);

    private static int Index(ConsulVersion version) =>
        version.Major == 1 ? version.Minor : ((version.Major - 1) * (LastMinorOfOne + 1)) + version.Minor;
}

/// <summary>One step of an upgrade.</summary>
/// <param name="To">If the documentation names no patch, the highest possible one.</param>
/// <param name="Name">For messages, such as <c>1.8.19</c> or <c>the newest 1.12</c>.</param>
public sealed record UpgradeHop(ConsulVersion From, ConsulVersion To, string Name)
{
    /// <summary>Whether something new in these releases begins within this step.</summary>
    public bool Crosses(FirstReleases releases) => !releases.Include(From) && releases.Include(To);

    /// <inheritdoc cref="Crosses(FirstReleases)"/>
    public bool Crosses(ConsulVersion release) => From < release && release <= To;
}
