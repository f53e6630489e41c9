namespace ConsulGen.Core.Consul;

/// <summary>
/// The documented steps of an upgrade. Source: Consul's documentation "Upgrade instructions" and "Upgrade Consul to
/// v2.0.x", as of 2.1. Distances count minor releases: 1.8 and 1.10 are two apart, and 2.0 follows 1.22.
/// </summary>
public static class UpgradePath
{
    private const int LastMinorOfOne = 22;

    /// <summary>The largest distance of one step.</summary>
    private const int MaxAhead = 2;

    /// <summary>The distance from one of Enterprise's LTS lines to the next, which is one step.</summary>
    private const int MaxAheadBetweenLts = 3;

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
        ReleaseLine.All.Select(l => new ConsulVersion(l.Major, l.Minor, 0));

    /// <summary>How many minor releases the first is newer. Negative if it is older.</summary>
    public static int MinorsAhead(ConsulVersion first, ConsulVersion second) => Index(first) - Index(second);

    /// <summary>
    /// Whether no documented step leads from the older release to the newer one. Steps beyond the newest known release
    /// don't count.
    /// </summary>
    public static bool AreTooFarApart(ConsulVersion older, ConsulVersion newer)
    {
        if (RejectsLicense(older, newer))
            return true;
        var maxMinors = IsLts(older) && IsLts(newer) ? MaxAheadBetweenLts : MaxAhead;
        if (MinorsAhead(newer.ClampedToNewest, older) <= maxMinors)
            return false;
        var hasDedicatedStep = Dedicated.Any(d => older >= d.From && older <= d.To && newer.IsSameLine(d.Stop));
        return !hasDedicatedStep;
    }

    /// <summary>The oldest release that can be upgraded to this one in one step. It has no edition.</summary>
    public static ConsulVersion OldestSource(ConsulVersion release) =>
        Lines
            .Concat(Dedicated.Select(d => d.From))
            .Append(Feature.LicenseOfIbmTaken.Since.General with { Edition = null })
            .Where(source => !AreTooFarApart(source with { Edition = release.Edition }, release))
            .DefaultIfEmpty(release)
            .Min();

    /// <summary>
    /// The steps from one release to a newer one; at least one. Each stop is the newest known release of its line, in
    /// the edition of <paramref name="from"/>. Enterprise stops at LTS lines where it can.
    /// </summary>
    /// <remarks>Beyond the table of lines, the last step can be too long.</remarks>
    public static ImmutableArray<UpgradeHop> FindHops(ConsulVersion from, ConsulVersion to)
    {
        var hops = ImmutableArray.CreateBuilder<UpgradeHop>();
        while (AreTooFarApart(from, to) && FindStop(from, to) is { } stop)
        {
            hops.Add(new UpgradeHop(from, stop));
            from = stop;
        }

        hops.Add(new UpgradeHop(from, to));
        return hops.ToImmutable();
    }

    private static ConsulVersion? FindStop(ConsulVersion from, ConsulVersion to)
    {
        foreach (var (first, last, stop) in Dedicated)
            if (from >= first && from <= last && stop < to)
                return stop with { Edition = from.Edition };
        var stops = ReleaseLine.All.Select(line => line.LastRelease(from.Edition)).Where(IsPossibleStop).ToList();
        if (stops.Count == 0)
            return null;
        return stops.LastOrDefault(IsLts, stops[^1]);

        bool IsPossibleStop(ConsulVersion stop)
        {
            if (stop <= from || stop >= to || AreTooFarApart(from, stop))
                return false;
            // A later patch of the same line is a stop only if it brings the license that the target needs.
            return !stop.IsSameLine(from) || (RejectsLicense(from, to) && !RejectsLicense(stop, to));
        }
    }

    /// <summary>Whether the newer release needs a license with which the older one doesn't start.</summary>
    private static bool RejectsLicense(ConsulVersion older, ConsulVersion newer) =>
        older.IsEnterprise
        && newer.IsEnterprise
        && newer.Has(Feature.LicenseOfIbm)
        && !older.Has(Feature.LicenseOfIbmTaken);

    private static bool IsLts(ConsulVersion version) =>
        version.IsEnterprise && ReleaseLine.Find(version) is { IsLts: true };

    /// <summary>The position of a version's line among all lines.</summary>
    private static int Index(ConsulVersion version) => ((version.Major - 1) * (LastMinorOfOne + 1)) + version.Minor;
}

/// <summary>One step of an upgrade.</summary>
public sealed record UpgradeHop(ConsulVersion From, ConsulVersion To)
{
    /// <summary>Whether something new in these releases begins within this step.</summary>
    public bool Crosses(FirstReleases releases) => !releases.Include(From) && releases.Include(To);

    /// <inheritdoc cref="Crosses(FirstReleases)"/>
    public bool Crosses(ConsulVersion release) => From < release && release <= To;
}
