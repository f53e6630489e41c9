namespace ConsulGen.Core.Consul;

/// <summary>A release of Consul, such as 1.8.4. Both editions have the same numbers.</summary>
public readonly record struct ConsulVersion(int Major, int Minor, int Patch) : IComparable<ConsulVersion>
{
    /// <summary>The oldest release that ConsulGen knows.</summary>
    public static readonly ConsulVersion Oldest = new(1, 1, 0);

    /// <summary>The newest release that ConsulGen knows. Later ones are treated like this one.</summary>
    public static readonly ConsulVersion Newest = new(2, 1, 1);

    /// <summary>
    /// The newest release without a known bug that affects everyone. New inventories use it, and inventories that set
    /// no version.
    /// </summary>
    public static readonly ConsulVersion Recommended = new(2, 1, 1);

    /// <summary>What <c>docs/reference/tested.md</c> says, in one sentence.</summary>
    public const string Tested =
        "ConsulGen is tested with trial builds of Consul 1.22.7 and 2.1.1, not with HashiCorp's binaries.";

    /// <summary>The page with the notes of each release, in both editions.</summary>
    public const string ReleaseNotes = "https://github.com/hashicorp/consul/releases";

    /// <summary>
    /// The part after the plus sign, such as <c>ent</c> or <c>ent.fips1402</c>. Null for the community edition.
    /// </summary>
    public string? Edition { get; init; }

    public bool IsEnterprise => Edition is not null;

    /// <summary>
    /// Whether it is a FIPS 140 build. These agents can't join others (Consul's documentation "FIPS").
    /// </summary>
    public bool IsFips => Edition is not (null or "ent");

    /// <summary>
    /// Reads <c>1.8.4</c>, <c>1.8.4+ent</c> or <c>1.18.2+ent.fips1402</c>. It needs three numbers, because YAML reads
    /// 1.10 as 1.1.
    /// </summary>
    public static ConsulVersion? Parse(string text)
    {
        var plus = text.IndexOf('+', StringComparison.Ordinal);
        var edition = plus < 0 ? null : text[(plus + 1)..];
        // Only Enterprise has FIPS builds, even if the name doesn't say ent.
        if (edition is "fips1402" or "fips1403")
            edition = "ent." + edition;
        if (edition is not (null or "ent" or "ent.fips1402" or "ent.fips1403"))
            return null;
        var release = plus < 0 ? text : text.AsSpan(0, plus);
        var numbers = new List<int>(3);
        foreach (var range in release.Split('.'))
        {
            var digits = release[range];
            if (digits.Length is 0 or > 4 || digits.ContainsAnyExceptInRange('0', '9'))
                return null;
            numbers.Add(int.Parse(digits, CultureInfo.InvariantCulture));
        }

        if (numbers.Count != 3)
            return null;
        return new ConsulVersion(numbers[0], numbers[1], numbers[2]) { Edition = edition };
    }

    public static bool operator <(ConsulVersion a, ConsulVersion b) => a.CompareTo(b) < 0;

    public static bool operator >(ConsulVersion a, ConsulVersion b) => a.CompareTo(b) > 0;

    public static bool operator <=(ConsulVersion a, ConsulVersion b) => a.CompareTo(b) <= 0;

    public static bool operator >=(ConsulVersion a, ConsulVersion b) => a.CompareTo(b) >= 0;

    /// <summary>The newest known release if this one is newer, or this release.</summary>
    public ConsulVersion ClampedToNewest => this > Newest ? Newest with { Edition = Edition } : this;

    /// <summary>Whether HashiCorp can have published it after the newest version that ConsulGen knows.</summary>
    public bool IsNewerThanKnown => this > Newest && ReleaseLine.CanExist(this);

    /// <summary>Whether the table of releases has it. False for a patch after the last known one of its line.</summary>
    public bool IsKnown => ReleaseLine.Find(this) is { } line && this <= line.LastRelease(Edition);

    /// <summary>Whether it belongs to a minor release after that of <see cref="Newest"/>.</summary>
    public bool IsInNewerLine => this > Newest && !IsSameLine(Newest);

    /// <summary>This release in an edition. A FIPS build gets the name under which HashiCorp publishes it.</summary>
    /// <param name="edition">As <see cref="Edition"/>.</param>
    public ConsulVersion InEdition(string? edition)
    {
        var release = this with { Edition = edition };
        if (!release.IsFips)
            return release;
        return release with { Edition = release.Has(Feature.Fips1403) ? "ent.fips1403" : "ent.fips1402" };
    }

    public bool Has(Feature feature) => feature.HoldsFor(this);

    /// <summary>Whether both have the same minor release.</summary>
    public bool IsSameLine(ConsulVersion other) => Major == other.Major && Minor == other.Minor;

    public int CompareTo(ConsulVersion other)
    {
        var order = Major.CompareTo(other.Major);
        if (order == 0)
            order = Minor.CompareTo(other.Minor);
        return order != 0 ? order : Patch.CompareTo(other.Patch);
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}.{Patch}{(IsEnterprise ? "+" : "")}{Edition}");
}
