namespace ConsulGen.Core.Consul;

/// <summary>
/// The Envoy releases that a Consul release supports. An agent sends no configuration to an older Envoy.
/// </summary>
/// <param name="Oldest">Minor release, such as 22 for Envoy 1.22.</param>
/// <param name="OldestPatch">Consul rejects earlier patches of that release (agent/xds/envoy_versioning.go).</param>
/// <remarks>
/// Source: <c>EnvoyVersions</c> and <c>ENVOY_VERSIONS</c> in Consul's source; for 1.11, 1.22 and 2.x its documentation.
/// </remarks>
public sealed record EnvoyVersions(int Oldest, int Newest, int OldestPatch = 0)
{
    private static readonly Dictionary<(int Major, int Minor), EnvoyVersions> Supported = new()
    {
        [(1, 8)] = new(11, 14),
        [(1, 9)] = new(13, 16, OldestPatch: 1),
        [(1, 10)] = new(15, 18),
        [(1, 11)] = new(17, 20),
        [(1, 12)] = new(19, 22),
        [(1, 13)] = new(20, 23),
        [(1, 14)] = new(21, 24),
        [(1, 15)] = new(22, 25),
        [(1, 16)] = new(23, 26),
        [(1, 17)] = new(24, 27),
        [(1, 18)] = new(25, 28),
        [(1, 19)] = new(26, 29),
        [(1, 20)] = new(28, 33),
        [(1, 21)] = new(31, 34),
        [(1, 22)] = new(32, 35),
        [(2, 0)] = new(35, 38),
        [(2, 1)] = new(37, 39),
    };

    /// <summary>
    /// The versions of Envoy that a Consul version supports, or null for releases that aren't in the table.
    /// </summary>
    /// <remarks>
    /// Patches of some lines change the Envoy releases: CHANGELOG 1.20.3 and 2.0.0, and the history of ENVOY_VERSIONS
    /// in 1.21 and 1.22. For 2.0.0, the limit is unconfirmed, so it is the lower one.
    /// </remarks>
    public static EnvoyVersions? For(ConsulVersion consul) =>
        (Supported.GetValueOrDefault((consul.Major, consul.Minor)), consul) switch
        {
            ({ } line, { Major: 1, Minor: 20, Patch: < 3 }) => line with { Newest = 31 },
            (_, { Major: 1, Minor: 21, Patch: < 2 }) => new(28, 33),
            ({ } line, { Major: 1, Minor: 21, Patch: 2 }) => line with { Newest = 33 },
            ({ } line, { Major: 1, Minor: 22, Patch: >= 3 }) => line with { Oldest = 33 },
            ({ } line, { Major: 2, Minor: 0, Patch: 0 }) => line with { Newest = 37 },
            var (line, _) => line,
        };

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
}
