namespace ConsulGen.Core.Consul;

/// <summary>
/// A difference between releases of Consul. The static members are the table, with one file for each subject. Use <see
/// cref="ConsulVersion.Has"/> to check a release.
/// </summary>
public sealed partial class Feature
{
    /// <param name="since">The first releases that have it.</param>
    /// <param name="until">The first releases without it. Null if all later ones have it.</param>
    private Feature(string since, string? until = null)
    {
        Since = FirstReleases.Parse(since);
        Until = until is null ? null : FirstReleases.Parse(until);
    }

    public FirstReleases Since { get; }

    public FirstReleases? Until { get; }

    public bool HoldsFor(ConsulVersion version) => Since.Include(version) && Until?.Include(version) is not true;

    /// <summary>Whether an upgrade from one release to the other adds it.</summary>
    public bool IsAddedBetween(ConsulVersion older, ConsulVersion newer) => !HoldsFor(older) && HoldsFor(newer);
}

/// <summary>
/// The first releases with a feature or fix. Later releases have it too. Patches of older lines can have it as well:
/// <c>1.11.11, 1.12.6, 1.13.3</c>. <c>+ent</c> marks a patch where only Enterprise has it.
/// </summary>
public sealed class FirstReleases
{
    private readonly ImmutableArray<ConsulVersion> _older;

    private FirstReleases(ImmutableArray<ConsulVersion> older, ConsulVersion general)
    {
        _older = older;
        General = general;
    }

    /// <summary>The release from which on all lines have it.</summary>
    public ConsulVersion General { get; }

    /// <summary>The very first release that has it.</summary>
    public ConsulVersion Earliest => _older.IsEmpty ? General : _older[0];

    /// <summary>Reads a list with at most one release of each line, oldest first.</summary>
    /// <exception cref="FormatException">The text is no such list.</exception>
    public static FirstReleases Parse(string list)
    {
        if (ConsulVersion.Parse(list) is { } only)
            return new FirstReleases([], only);
        var releases = list.Split(", ").Select(w => ConsulVersion.Parse(w) ?? throw InvalidListError(list)).ToList();
        for (var i = 1; i < releases.Count; i++)
            if (releases[i] <= releases[i - 1] || releases[i].IsSameLine(releases[i - 1]))
                throw InvalidListError(list);
        return new FirstReleases([.. releases[..^1]], releases[^1]);
    }

    /// <summary>Whether a release has the feature or fix.</summary>
    public bool Include(ConsulVersion version)
    {
        if (version >= General)
            return version.IsEnterprise || !General.IsEnterprise;
        foreach (var release in _older)
            if (release.IsSameLine(version) && version >= release && (version.IsEnterprise || !release.IsEnterprise))
                return true;
        return false;
    }

    /// <summary>
    /// The first release with it that an agent can upgrade to: in its own line, or in the next line that has it.
    /// </summary>
    public ConsulVersion FirstAfter(ConsulVersion version)
    {
        foreach (var release in _older)
            if (release >= version && (version.IsEnterprise || !release.IsEnterprise))
                return release;
        // Only Enterprise has it, and an older release of Enterprise would be a downgrade.
        return General.IsEnterprise && General < version ? version.InEdition(General.Edition) : General;
    }

    public override string ToString() =>
        _older.IsEmpty ? General.ToString() : $"{string.Join(", ", _older)} and {General}";

    private static FormatException InvalidListError(string list) =>
        new($"\"{list}\" is no list of releases, one of a line, oldest first");
}
