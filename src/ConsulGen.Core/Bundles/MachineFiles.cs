using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Finds files of different hosts or programs that overwrite each other on a machine.</summary>
public static class MachineFiles
{
    /// <summary>The rule for conflicts between hosts.</summary>
    private const string BetweenHosts = "path-collision";

    /// <param name="topology">Must have no errors, so that its files can be created.</param>
    /// <param name="customFileRule">The rule for custom files that conflict with other files of their host.</param>
    /// <returns>Whether it found a conflict.</returns>
    public static bool ReportConflicts(Topology topology, string customFileRule, FindingBag findings)
    {
        var found = false;
        if (topology.HasCustomFiles)
        {
            List<Host> hosts = [.. topology.Managed.Hosts];
            var bags = hosts.ConvertAll(_ => findings.CreateSibling());
            ParallelWork.For(hosts.Count, i => CheckCustomFiles(hosts[i], topology, customFileRule, bags[i]));
            bags.ForEach(findings.Add);
            found = bags.Exists(bag => bag.Findings.Count > 0);
        }

        foreach (var host in topology.Managed.Hosts.Where(host => HasCapitalsInPaths(host, topology)))
            found |= CheckCaseOfDirectories(host, topology, findings);
        foreach (var machine in topology.Managed.SharedMachines)
            found |= CheckHosts(machine, topology, findings);
        return found;
    }

    /// <summary>
    /// Whether the inventory gives the host a path with a capital letter. ConsulGen's own directories are in lower
    /// case, so only such a host can have two directories that differ in case.
    /// </summary>
    private static bool HasCapitalsInPaths(Host host, Topology topology)
    {
        var install = (host as Agent)?.Install;
        string?[] paths = [host.ScriptDir, install?.ConfigDir, install?.UnitDir, install?.Unit];
        return paths
            .Concat(topology.GetCustomFiles(host).Select(custom => custom.File.Path))
            .Any(path => path.AsSpan().ContainsAnyInRange('A', 'Z'));
    }

    /// <summary>
    /// Reports directories that differ only in case, such as <c>/etc/App</c> and <c>/etc/app</c>. A disk that ignores
    /// case would merge them. Returns whether it has reported any.
    /// </summary>
    private static bool CheckCaseOfDirectories(Host host, Topology topology, FindingBag findings)
    {
        var own = BundleBuilder.PlacedFiles(host, topology, withCustomFiles: false).Select(f => (f.Path, host.Span));
        var custom = topology.GetCustomFiles(host).Select(f => (f.File.Path, f.File.Span));
        var spellings = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var found = false;
        foreach (var (path, span) in own.Concat(custom))
        {
            var directory = RecordSpellings(path, spellings);
            if (directory is null)
                continue;
            found = true;
            findings.Add(
                "invalid-path",
                span,
                $"{host.Name} has files in `{spellings[directory]}` and in `{directory}`. On Windows and macOS, those "
                    + "are one directory of the bundle.",
                "Spell both the same, or rename one.",
                cause: directory
            );
        }

        return found;
    }

    /// <summary>Records the first spelling of each directory in a path, from the root down.</summary>
    /// <returns>The first directory that an earlier path has in another case. Null if there is none.</returns>
    private static string? RecordSpellings(string path, Dictionary<string, string> spellings)
    {
        foreach (var directory in ListDirectories(path))
        {
            spellings.TryAdd(directory, directory);
            if (spellings[directory] != directory)
                return directory;
        }

        return null;
    }

    private sealed record PlacedFile(Host Host, HostFile File);

    /// <summary>A file of a host, and the file of an earlier host that is in its way.</summary>
    private sealed record Conflict(string Path, Host OtherHost, string OtherPath);

    /// <summary>Reports hosts on one machine that have different files at the same path.</summary>
    /// <returns>Whether it has reported a conflict.</returns>
    private static bool CheckHosts(Machine machine, Topology topology, FindingBag findings)
    {
        var found = false;
        var earlier = new Dictionary<string, PlacedFile>();
        var hosts = machine.Hosts.OrderBy(h => h.Span, SourceOrder.Instance).ThenBy(h => h.Name, NaturalOrder.Instance);
        foreach (var host in hosts)
        {
            var files = BundleBuilder.PlacedFiles(host, topology);
            var conflicts = new List<Conflict>();
            foreach (var file in files)
                if (FindConflict(file, earlier, topology) is { } other)
                    conflicts.Add(new Conflict(file.Path, other.Host, other.File.Path));
            foreach (var withOneHost in conflicts.GroupBy(conflict => conflict.OtherHost))
                ReportCollision(host, [.. withOneHost], topology, findings);
            found |= conflicts.Count > 0;
            foreach (var file in files)
                earlier.TryAdd(file.Path, new PlacedFile(host, file));
        }

        return found;
    }

    private static PlacedFile? FindConflict(HostFile file, Dictionary<string, PlacedFile> earlier, Topology topology)
    {
        if (earlier.TryGetValue(file.Path, out var other))
            return other.File == file ? null : other;
        // Only custom files can have the path of a directory.
        if (!topology.HasCustomFiles)
            return null;
        return earlier.Values.FirstOrDefault(o => IsBelow(o.File.Path, file.Path) || IsBelow(file.Path, o.File.Path));
    }

    private static void ReportCollision(Host host, List<Conflict> conflicts, Topology topology, FindingBag findings)
    {
        var other = conflicts[0].OtherHost;
        var paths = conflicts.SelectMany(conflict => new[] { conflict.Path, conflict.OtherPath }).Distinct();
        var customFiles = topology.GetCustomFiles(host).Concat(topology.GetCustomFiles(other));
        var customPaths = customFiles.Select(custom => custom.File.Path).ToHashSet();
        var help = conflicts.Select(HelpFor).Distinct().ToList();
        findings.Add(
            BetweenHosts,
            host.Span,
            $"{host.DescribeWith(other)} are on one machine, and their files conflict at "
                + $"{string.Join(", ", paths.Order(StringComparer.Ordinal))}.",
            (help.Count > 1 ? "Do both. " : "") + string.Join(' ', help)
        );

        string HelpFor(Conflict conflict) =>
            customPaths.Contains(conflict.Path) || customPaths.Contains(conflict.OtherPath)
                ? "On one of the hosts, change the `dest` of the conflicting entry in `files`."
                : "Set another systemd unit name (`consul.unit`) and other directories for one of them.";
    }

    private static void CheckCustomFiles(Host host, Topology topology, string rule, FindingBag findings)
    {
        if (topology.GetCustomFiles(host) is not { IsEmpty: false } custom)
            return;
        // Only the files in this directory differ on each host, and take time to render.
        var isNearConfiguration = host is Agent { Install.ConfigDir: var directory }
            && custom.Any(own => PathsConflict(host.ResolveLinks(own.File.Path), host.ResolveLinks(directory)));
        var taken = BundleBuilder
            .PlacedFiles(host, topology, withCustomFiles: false, withConfiguration: isNearConfiguration)
            .Select(f => f.Path)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        // These paths aren't in the bundle, but install.sh writes them.
        if (host is Agent agent)
        {
            string[] secrets = [AgentPaths.SecretsFile(agent), AgentPaths.ManagementTokenFile(agent)];
            taken.UnionWith(secrets.Append(agent.Install.Binary).Select(host.ResolveLinks));
        }

        // The machines of a pool use these two paths at boot.
        if (host is Agent { Pool: not null } pool)
            taken.UnionWith([Pool.Directory, PoolImage.PathOfMachineConfig(pool)]);
        // A host can have thousands of custom files, so they are found by their paths and their directories.
        var earlier = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var earlierBelow = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var file in custom.Select(f => f.File))
        {
            var path = host.ResolveLinks(file.Path);
            var directories = ListDirectories(path).ToList();
            var other = taken.FirstOrDefault(p => PathsConflict(p, path))
                ?? directories.Append(path).Select(earlier.GetValueOrDefault).OfType<string>().FirstOrDefault()
                ?? earlierBelow.GetValueOrDefault(path);
            if (other is not null)
            {
                var reason = other == file.Path ? "this file" : $"`{other}`";
                findings.Add(
                    rule,
                    file.Span,
                    $"The custom file `{file.Path}` conflicts with another file on {host.Name}, because the bundle "
                        + $"already has {reason}.",
                    "Use another `dest`.",
                    cause: file.Path
                );
            }

            earlier.TryAdd(path, path);
            directories.ForEach(directory => earlierBelow.TryAdd(directory, path));
        }
    }

    /// <summary>The directories in a path, from the root down.</summary>
    private static IEnumerable<string> ListDirectories(string path) =>
        Enumerable.Range(0, path.Length).Where(i => path[i] == '/').Select(i => path[..i]);

    /// <summary>Whether the paths are equal, or one is a directory in the other.</summary>
    private static bool PathsConflict(string path, string other) =>
        path.Equals(other, StringComparison.OrdinalIgnoreCase) || IsBelow(path, other) || IsBelow(other, path);

    private static bool IsBelow(string path, string directory) =>
        path.Length > directory.Length
        && path[directory.Length] == '/'
        && path.StartsWith(directory, StringComparison.OrdinalIgnoreCase);
}
