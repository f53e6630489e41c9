namespace ConsulGen.Tests.Support;

/// <summary>
/// The Consul binaries for tests: the file <c>CONSUL_BIN</c>, or <c>VERSION/consul</c> in <c>CONSUL_BIN_DIR</c>.
/// </summary>
internal static class ConsulBinaries
{
    public static IReadOnlyList<(string Version, string Path)> All { get; } = [.. Find()];

    /// <summary>The versions as data of a theory.</summary>
    public static TheoryData<string> Versions => [.. All.Select(b => b.Version)];

    public static string Path(string version) => All.Single(b => b.Version == version).Path;

    /// <param name="minor">Such as <c>1.8</c>.</param>
    /// <returns>Null if there is no such release.</returns>
    public static string? OfMinor(string minor) =>
        All.Where(b => b.Version.Split('.') is [var major, var second, ..] && $"{major}.{second}" == minor)
            .Select(b => b.Path)
            .FirstOrDefault();

    /// <summary>
    /// A client of Consul 1.7 with ACLs can panic while it starts on a busy machine, whatever its files are: it asks
    /// its list of servers before that exists (client.go).
    /// </summary>
    public static bool HasLostStartRace(string log) => log.Contains("monitorACLMode", StringComparison.Ordinal);

    private static IEnumerable<(string Version, string Path)> Find()
    {
        if (Environment.GetEnvironmentVariable("CONSUL_BIN") is { Length: > 0 } file && File.Exists(file))
            yield return (VersionOf(file), file);
        if (
            Environment.GetEnvironmentVariable("CONSUL_BIN_DIR") is not { Length: > 0 } directory
            || !Directory.Exists(directory)
        )
            yield break;
        foreach (var child in Directory.EnumerateDirectories(directory).Order(StringComparer.Ordinal))
        {
            var path = System.IO.Path.Combine(child, "consul");
            if (File.Exists(path))
                yield return (System.IO.Path.GetFileName(child), path);
        }
    }

    // The first line is "Consul v1.8.4".
    private static string VersionOf(string path) => Run.Program(path, ["version"]).Out.Split('\n')[0].Split('v')[^1];
}
