using ConsulGen.Core.Text;

namespace ConsulGen.Core.Consul;

/// <summary>
/// The Envoy releases that a Consul release supports. An agent sends no configuration to an older Envoy.
/// </summary>
/// <param name="Oldest">Minor release, such as 22 for Envoy 1.22.</param>
/// <param name="OldestPatch">Consul rejects earlier patches of that release (agent/xds/envoy_versioning.go).</param>
/// <remarks>envoy-versions.json has the ranges, with their source.</remarks>
public sealed record EnvoyVersions(int Oldest, int Newest, int OldestPatch = 0)
{
    /// <summary>In ascending order of the first Consul with that range.</summary>
    private static readonly ImmutableArray<(ConsulVersion Since, EnvoyVersions Range)> Supported = ReadTable();

    /// <summary>The versions of Envoy that a Consul supports. Null before 1.8, and for a newer minor release.</summary>
    public static EnvoyVersions? For(ConsulVersion consul)
    {
        var newest = ConsulVersion.Newest;
        var isNewerLine = (consul.Major, consul.Minor).CompareTo((newest.Major, newest.Minor)) > 0;
        return isNewerLine ? null : Supported.LastOrDefault(row => row.Since <= consul).Range;
    }

    /// <summary>The Envoy releases that both support. Null if there is none.</summary>
    public EnvoyVersions? Intersect(EnvoyVersions other)
    {
        var startsLater = Oldest >= other.Oldest ? this : other;
        var newest = Math.Min(Newest, other.Newest);
        if (startsLater.Oldest > newest)
            return null;
        return startsLater with { Newest = newest };
    }

    public override string ToString() =>
        $"1.{Oldest}{(OldestPatch > 0 ? $".{OldestPatch}" : "")}{(Oldest == Newest ? "" : $" to 1.{Newest}")}";

    private static ImmutableArray<(ConsulVersion, EnvoyVersions)> ReadTable() =>
        [
            .. from row in ReadFile().GetProperty("since").EnumerateObject()
            let oldest = Version.Parse(row.Value[0].GetString()!)
            let newest = Version.Parse(row.Value[1].GetString()!)
            let since = ConsulVersion.Parse(row.Name) ?? throw new InvalidDataException($"{row.Name} is no version")
            select (since, new EnvoyVersions(oldest.Minor, newest.Minor, Math.Max(oldest.Build, 0))),
        ];

    private static JsonElement ReadFile() => JsonElement.Parse(Resources.Bytes("envoy-versions.json"));
}
