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
            foreach (var host in topology.Managed.Hosts)
                found |= CheckCustomFiles(host, topology, customFileRule, findings);
        foreach (var host in topology.Managed.Hosts.Where(host => HasCapitalsInPaths(host, topology)))
            found |= CheckCaseOfDirectories(host, topology, findings);
        foreach (var machine in topology.Managed.SharedMachines)
            found |= CheckHosts(machine, topology, findings);
        return found;
    }

    /// <summary>Our own directories are in lower case, so the files of other hosts needn't be rendered.</summary>
    private static bool HasCapitalsInPaths(Host host, Topology topology)
    {
        var install = (host as Agent)?.Install;
        string?[] paths = [host.ScriptDir, install?.ConfigDir, install?.UnitDir, install?.Unit];
        return paths
            .Concat(topology.GetCustomFiles(host).Select(custom => custom.File.Path))
            .Any(path => path.AsSpan().ContainsAnyInRange('A', 'Z'));
    }

    /// <summary>A disk that ignores case would merge <c>/etc/App</c> and <c>/etc/app</c>.</summary>
    private static bool CheckCaseOfDirectories(Host host, Topology topology, FindingBag findings)
    {
        var own = BundleBuilder.PlacedFiles(host, topology, withCustomFiles: false).Select(f => (f.Path, host.Span));
        var custom = topology.GetCustomFiles(host).Select(f => (f.File.Path, f.File.Span));
        var spellings = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var found = false;
        foreach (var (path, span) in own.Concat(custom))
        {
            var directories = Enumerable.Range(0, path.Length).Where(i => path[i] == '/').Select(i => path[..i]);
            if (directories.FirstOrDefault(one => spellings.GetOrAdd(one, _ => one) != one) is not { } directory)
                continue;
            found = true;
            findings.Add(
                "invalid-path",
                span,
                $"{host.Name} has files in `{spellings[directory]}` and in `{directory}`. On Windows and macOS, those "
                    + "are one directory of the bundle.",
                "Spell both the same, or rename one.",
                shared: directory
            );
        }

        return found;
    }

    /// <summary>Hosts on one machine can share a file only if it has the same content.</summary>
    private static bool CheckHosts(Machine machine, Topology topology, FindingBag findings)
    {
        var found = false;
        var files = new Dictionary<string, (Host Host, HostFile File)>();
        foreach (
            var host in machine
                .Hosts.OrderBy(h => h.Span, SourceOrder.Instance)
                .ThenBy(h => h.Name, NaturalOrder.Instance)
        )
        {
            var placed = BundleBuilder.PlacedFiles(host, topology);
            var different = placed
                .Select(file => (file.Path, InTheWay: FindInTheWay(file)))
                .Where(f => f.InTheWay.Host is not null)
                .GroupBy(f => f.InTheWay.Host, f => (f.Path, Other: f.InTheWay.File.Path));
            foreach (var pair in different)
            {
                found = true;
                var other = pair.Key;
                var paths = pair.SelectMany(p => (string[])[p.Path, p.Other]).Distinct();
                var custom = topology
                    .GetCustomFiles(host)
                    .Concat(topology.GetCustomFiles(other))
                    .Select(f => f.File.Path)
                    .ToHashSet();
                var help = pair.Select(p =>
                        custom.Contains(p.Path) || custom.Contains(p.Other)
                            ? "On one of the hosts, change the `dest` of the conflicting entry in `files`."
                            : "Set another systemd unit name (`consul.unit`) and other directories for one of them."
                    )
                    .Distinct()
                    .ToList();
                findings.Add(
                    BetweenHosts,
                    host.Span,
                    $"{host.DescribeWith(other)} are on one machine, and their files conflict at "
                        + $"{string.Join(", ", paths.Order(StringComparer.Ordinal))}.",
                    (help.Count > 1 ? "Do both. " : "") + string.Join(' ', help)
                );
            }

            foreach (var file in placed)
                files.TryAdd(file.Path, (host, file));
        }

        return found;

        (Host Host, HostFile File) FindInTheWay(HostFile file)
        {
            if (files.TryGetValue(file.Path, out var other))
                return other.File == file ? default : other;
            // Only custom files can have the path of a directory.
            return topology.HasCustomFiles
                ? files.Values.FirstOrDefault(o => IsBelow(o.File.Path, file.Path) || IsBelow(file.Path, o.File.Path))
                : default;
        }
    }

    private static bool CheckCustomFiles(Host host, Topology topology, string rule, FindingBag findings)
    {
        if (topology.GetCustomFiles(host) is not { IsEmpty: false } custom)
            return false;
        var found = false;
        var taken = BundleBuilder
            .PlacedFiles(host, topology, withCustomFiles: false)
            .Select(f => f.Path)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        // install.sh writes these.
        if (host is Agent agent)
            taken.UnionWith([agent.Install.Binary, agent.Install.ConfigDir + "/secrets.json"]);
        if (host is Agent { Pool: not null } pool)
            taken.UnionWith([Pool.Directory, PoolImage.PathOfMachineConfig(pool)]);
        foreach (var file in custom.Select(f => f.File))
        {
            if (taken.FirstOrDefault(p => PathsConflict(p, file.Path)) is { } other)
            {
                found = true;
                var reason = other == file.Path ? "this file" : $"`{other}`";
                findings.Add(
                    rule,
                    file.Span,
                    $"The custom file `{file.Path}` conflicts with another file on {host.Name}, because the bundle "
                        + $"already has {reason}.",
                    "Use another `dest`.",
                    shared: file.Path
                );
            }

            taken.Add(file.Path);
        }

        return found;
    }

    /// <summary>Whether the paths are equal, or one is a directory in the other.</summary>
    private static bool PathsConflict(string one, string other) =>
        one.Equals(other, StringComparison.OrdinalIgnoreCase) || IsBelow(one, other) || IsBelow(other, one);

    private static bool IsBelow(string path, string directory) =>
        path.StartsWith(directory + "/", StringComparison.OrdinalIgnoreCase);
}
