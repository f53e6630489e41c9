namespace ConsulGen.Core;

/// <summary>
/// A minor release with its patches, such as 1.21. See <c>CONTRIBUTING.md</c> for when to change it.
/// </summary>
/// <param name="Community">The newest patch of the community edition.</param>
/// <param name="Enterprise">The newest patch of Enterprise, which gets patches for years longer.</param>
public sealed record ReleaseLine(int Major, int Minor, int Community, int Enterprise)
{
    /// <summary>How many patches newer than the table can exist. A maintained line gets about one a month.</summary>
    private const int MaxNewPatches = 24;

    /// <summary>How many lines newer than the table can exist. Consul gets about three a year.</summary>
    private const int MaxNewLines = 6;

    /// <summary>
    /// All lines, oldest first. Source: releases.hashicorp.com and github.com/hashicorp/consul, October 2026. Where
    /// Enterprise got more patches than the lists show, the newest one that is known.
    /// </summary>
    public static readonly ImmutableArray<ReleaseLine> All =
    [
        new(1, 1, 1, 1),
        new(1, 2, 4, 4),
        new(1, 3, 1, 1),
        new(1, 4, 5, 5),
        new(1, 5, 3, 3),
        new(1, 6, 10, 10),
        new(1, 7, 14, 14),
        new(1, 8, 19, 19),
        new(1, 9, 17, 17),
        new(1, 10, 12, 12),
        new(1, 11, 11, 11),
        new(1, 12, 9, 9),
        new(1, 13, 9, 9),
        new(1, 14, 11, 11),
        new(1, 15, 11, 15) { IsOpen = true },
        new(1, 16, 7, 7) { IsOpen = true },
        new(1, 17, 4, 6) { IsOpen = true },
        new(1, 18, 2, 22) { IsOpen = true },
        new(1, 19, 2, 10) { IsOpen = true },
        new(1, 20, 6, 13) { IsOpen = true },
        new(1, 21, 5, 18) { IsOpen = true },
        new(1, 22, 7, 12) { IsOpen = true },
        new(2, 0, 4, 4) { IsOpen = true },
        new(2, 1, 0, 0) { IsOpen = true },
    ];

    /// <summary>Whether Enterprise can have patches that aren't in the table.</summary>
    public bool IsOpen { get; private init; }

    private static ReleaseLine Newest => All[^1];

    /// <summary>The line of a release; null if it has none in the table.</summary>
    public static ReleaseLine? Find(ConsulVersion version) =>
        All.FirstOrDefault(l => l.Major == version.Major && l.Minor == version.Minor);

    /// <summary>False for releases such as 1.25.0 and 1.20.99. True if one can be newer than the table.</summary>
    public static bool CanExist(ConsulVersion version)
    {
        if (Find(version) is { } line)
            return version.Patch <= line.MaxPatches(version.IsEnterprise);
        return version.Major == Newest.Major
            ? version.Minor > Newest.Minor && version.Minor <= Newest.Minor + MaxNewLines
            : version.Major == Newest.Major + 1 && version.Minor <= MaxNewLines;
    }

    /// <summary>The newest release of the same line and edition, or else of the nearest line before it.</summary>
    public static ConsulVersion NearestTo(ConsulVersion version)
    {
        var line = Find(version) ?? All.LastOrDefault(l => new ConsulVersion(l.Major, l.Minor, 0) < version) ?? All[0];
        var patch = version.IsEnterprise ? line.Enterprise : line.Community;
        return new ConsulVersion(line.Major, line.Minor, patch) { Edition = version.Edition };
    }

    private int MaxPatches(bool isEnterprise)
    {
        // The community edition gets patches only in its newest lines.
        var isMaintained = isEnterprise ? IsOpen : All.IndexOf(this) >= All.Length - 2;
        return (isEnterprise ? Enterprise : Community) + (isMaintained ? MaxNewPatches : 0);
    }
}
