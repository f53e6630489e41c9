namespace ConsulGen.Core.Consul;

/// <summary>
/// A minor release with its patches, such as 1.21. See <c>CONTRIBUTING.md</c> for when to change it.
/// </summary>
/// <param name="Community">The newest patch of the community edition.</param>
/// <param name="Enterprise">The newest known patch of Enterprise, which gets patches for years longer.</param>
/// <param name="Source">Where the row is from, and when it was read.</param>
public sealed record ReleaseLine(int Major, int Minor, int Community, int Enterprise, string Source)
{
    /// <summary>How many patches newer than the table can exist. A maintained line gets about one a month.</summary>
    private const int MaxNewPatches = 24;

    /// <summary>How many lines newer than the table can exist. Consul gets about three a year.</summary>
    private const int MaxNewLines = 6;

    private const string Lists = "releases.hashicorp.com, 2026-10";

    private const string SupportTable = $"{Lists}; docs, Long Term Support, 2026-12-29";

    /// <summary>For patches that are newer than the list of releases that was read.</summary>
    private const string CveRecords = $"{SupportTable}; the newest patches from CVE records, 2026-12-08";

    /// <summary>The second line of a year adds features, but doesn't start a new support cycle.</summary>
    private const string SupportCycle = $"{CveRecords} (2.1 is part of the support cycle of 2.0)";

    /// <summary>
    /// The date of the newest source for patches. The table can lack later releases. Support is judged at this date,
    /// not by a clock.
    /// </summary>
    public static readonly DateOnly CheckedOn = new(2026, 12, 8);

    /// <summary>All lines, oldest first.</summary>
    public static readonly ImmutableArray<ReleaseLine> All =
    [
        new(1, 1, 1, 1, Lists),
        new(1, 2, 4, 4, Lists),
        new(1, 3, 1, 1, Lists),
        new(1, 4, 5, 5, Lists),
        new(1, 5, 3, 3, Lists),
        new(1, 6, 10, 10, Lists),
        new(1, 7, 14, 14, Lists),
        new(1, 8, 19, 19, Lists),
        new(1, 9, 17, 17, Lists),
        new(1, 10, 12, 12, Lists),
        new(1, 11, 11, 11, Lists),
        new(1, 12, 9, 9, Lists),
        new(1, 13, 9, 9, Lists),
        new(1, 14, 11, 11, Lists),
        new(1, 15, 11, 15, SupportTable) { IsLts = true, EnterpriseEnd = new(2025, 4, 30) },
        new(1, 16, 7, 7, Lists),
        new(1, 17, 4, 6, Lists),
        new(1, 18, 2, 22, SupportTable) { IsLts = true, EnterpriseEnd = new(2026, 4, 30) },
        new(1, 19, 2, 10, Lists),
        new(1, 20, 6, 13, Lists),
        new(1, 21, 5, 20, CveRecords) { IsLts = true, EnterpriseEnd = new(2027, 4, 30) },
        new(1, 22, 7, 12, SupportTable) { EnterpriseEnd = new(2026, 10, 31) },
        new(2, 0, 4, 4, SupportTable) { EnterpriseEnd = new(2028, 4, 30) },
        new(2, 1, 1, 1, SupportCycle) { EnterpriseEnd = new(2028, 4, 30) },
    ];

    /// <summary>Whether Enterprise has long-term support for it. The community edition has no such lines.</summary>
    public bool IsLts { get; private init; }

    /// <summary>
    /// The last day of Enterprise's support, without paid extensions. Null for older lines without a published date,
    /// whose support ended when the third line after them appeared.
    /// </summary>
    public DateOnly? EnterpriseEnd { get; private init; }

    /// <summary>The SPDX name of the license of the line's first community release.</summary>
    public string License => Release(0) < new ConsulVersion(1, 17, 0) ? "MPL-2.0" : "BUSL-1.1";

    private static ReleaseLine Newest => All[^1];

    /// <summary>The line of a release; null if it has none in the table.</summary>
    public static ReleaseLine? Find(ConsulVersion version) =>
        All.FirstOrDefault(l => l.Major == version.Major && l.Minor == version.Minor);

    /// <summary>
    /// Whether HashiCorp can have published the version. False for releases such as 1.25.0 and 1.20.99. True if one can
    /// be newer than the table.
    /// </summary>
    public static bool CanExist(ConsulVersion version)
    {
        if (Find(version) is { } line)
            return version.Patch <= line.MaxPatches(version.IsEnterprise);
        return version.Major == Newest.Major
            ? version.Minor > Newest.Minor && version.Minor <= Newest.Minor + MaxNewLines
            : version.Major == Newest.Major + 1 && version.Minor <= MaxNewLines;
    }

    /// <summary>The newest release of the same line and edition, or else of the nearest line before it.</summary>
    public static ConsulVersion NearestTo(ConsulVersion version) =>
        (All.LastOrDefault(l => l.Release(0) <= version) ?? All[0]).LastRelease(version.Edition);

    /// <summary>
    /// Whether HashiCorp still fixes the line on <see cref="CheckedOn"/>. It fixes the community edition only in the
    /// newest line.
    /// </summary>
    public bool IsSupported(bool isEnterprise) => isEnterprise ? EnterpriseEnd >= CheckedOn : this == Newest;

    /// <summary>The newest known release of the line.</summary>
    /// <param name="edition">As <see cref="ConsulVersion.Edition"/>.</param>
    public ConsulVersion LastRelease(string? edition) =>
        Release(edition is null ? Community : Enterprise).InEdition(edition);

    /// <summary>The major and minor version, such as <c>1.21</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}");

    private ConsulVersion Release(int patch) => new(Major, Minor, patch);

    private int MaxPatches(bool isEnterprise)
    {
        // The table can lack patches of Enterprise 1.15 and later, which have no complete public list. It can also lack
        // community patches of the last two lines, because a last patch can follow the next line.
        var canGetMorePatches =
            isEnterprise ? Release(0) >= new ConsulVersion(1, 15, 0) : All.IndexOf(this) >= All.Length - 2;
        return (isEnterprise ? Enterprise : Community) + (canGetMorePatches ? MaxNewPatches : 0);
    }

    /// <summary>The help for a text that is not a version.</summary>
    public static string SuggestVersion(string text)
    {
        // Container images use 1.21.4-ent for release 1.21.4+ent.
        if (ConsulVersion.Parse(text.TrimStart('v', 'V').Replace('-', '+')) is { } version)
            return $"Write `{version}`.";
        // Pre-releases such as 2.1.0-rc1.
        var hyphen = text.IndexOf('-', StringComparison.Ordinal);
        if (hyphen > 0 && ConsulVersion.Parse(text[..hyphen]) is { } release)
            return $"Write `{release}`. ConsulGen doesn't support pre-releases.";
        return ConsulVersion.Parse(text + ".0") is { } first && Find(first) is not null
            ? $"Add the patch number. The newest that ConsulGen knows is `{NearestTo(first)}`."
            : $"Write three numbers, such as `{ConsulVersion.Recommended}`.";
    }
}
