using System.Collections.Concurrent;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Finds files of different hosts or programs that overwrite each other on a machine.</summary>
public sealed class PathCheck(Topology topology) : IFileCheck
{
    public const string Rule = "path-collision";

    /// <summary>By <see cref="Host.BundlePath"/>, for the hosts that have any.</summary>
    private readonly ConcurrentDictionary<string, List<Finding>> _findings = [];

    /// <summary>The files of each host that shares its machine, with a hash as their content.</summary>
    private readonly ConcurrentDictionary<string, List<HostFile>> _sharedFiles = [];

    public void Check(HostPart part)
    {
        var host = part.Host;
        List<Finding> found = [];
        if (!topology.GetCustomFiles(host).IsEmpty)
            found.AddRange(part.Conflicts.Select(conflict => conflict.Describe(host)));
        if (HasCapitalsInPaths(host))
            found.AddRange(CheckCaseOfDirectories(part));
        if (found.Count > 0)
            _findings[host.BundlePath] = found;
        if (topology.Managed.MachineOf(host).Hosts.Length > 1)
            _sharedFiles[host.BundlePath] = part.Placed.ConvertAll(f => f with { Content = new(f.Content.Hash) });
    }

    public void Check(Lazy<List<BundleFile>> clusterFiles) { }

    public void Report(FindingBag findings)
    {
        foreach (var host in _findings.IsEmpty ? [] : topology.Managed.Hosts)
            _findings.GetValueOrDefault(host.BundlePath)?.ForEach(findings.Add);
        // The lint rule says more about agents that share their unit or their directories.
        var reported = findings.Findings.Where(f => f.Rule == Rule).Select(f => f.Span).ToHashSet();
        foreach (var machine in topology.Managed.SharedMachines)
            if (!machine.Hosts.Any(host => reported.Contains(host.Span)))
                CheckMachine(machine, findings);
    }

    /// <summary>
    /// Whether the inventory gives the host a path with a capital letter. ConsulGen's own directories are in lower
    /// case, so only such a host can have two directories that differ in case.
    /// </summary>
    private bool HasCapitalsInPaths(Host host)
    {
        var install = (host as Agent)?.Install;
        string?[] paths = [host.ScriptDir, install?.ConfigDir, install?.UnitDir, install?.Unit];
        return paths
            .Concat(topology.GetCustomFiles(host).Select(custom => custom.File.Path))
            .Any(path => path.AsSpan().ContainsAnyInRange('A', 'Z'));
    }

    /// <summary>
    /// Finds directories that differ only in case, such as <c>/etc/App</c> and <c>/etc/app</c>. A disk that ignores
    /// case would merge them.
    /// </summary>
    private IEnumerable<Finding> CheckCaseOfDirectories(HostPart part)
    {
        var host = part.Host;
        var own = part.Placed.Where(file => file.Kind != FileKind.Custom).Select(file => (file.Path, host.Span));
        var custom = topology.GetCustomFiles(host).Select(f => (f.File.Path, f.File.Span));
        var spellings = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (path, span) in own.Concat(custom))
        {
            if (HostPaths.ListDirectories(path).Find(d => spellings.GetOrAdd(d, _ => d) != d) is not { } directory)
                continue;
            yield return new Finding(
                "invalid-path",
                Severity.Error,
                span,
                $"{host.Name} has files in `{spellings[directory]}` and in `{directory}`. On Windows and macOS, those "
                    + "are one directory of the bundle.",
                "Spell both the same, or rename one."
            )
            {
                Cause = directory,
            };
        }
    }

    /// <summary>Reports hosts on one machine that have different files at the same path.</summary>
    private void CheckMachine(Machine machine, FindingBag findings)
    {
        var earlier = new Dictionary<string, PlacedFile>();
        var hosts = machine.Hosts.OrderBy(h => h.Span, SourceOrder.Instance).ThenBy(h => h.Name, NaturalOrder.Instance);
        foreach (var host in hosts)
        {
            var files = _sharedFiles[host.BundlePath];
            var conflicts = new List<Conflict>();
            foreach (var file in files)
                if (FindConflict(file, earlier) is { } other)
                    conflicts.Add(new Conflict(file.Path, other.Host, other.File.Path));
            foreach (var withOneHost in conflicts.GroupBy(conflict => conflict.OtherHost))
                ReportCollision(host, [.. withOneHost], findings);
            foreach (var file in files)
                earlier.TryAdd(file.Path, new PlacedFile(host, file));
        }
    }

    private PlacedFile? FindConflict(HostFile file, Dictionary<string, PlacedFile> earlier)
    {
        if (earlier.TryGetValue(file.Path, out var other))
            return other.File == file ? null : other;
        // Only custom files can have the path of a directory.
        if (!topology.HasCustomFiles)
            return null;
        return earlier.Values.FirstOrDefault(placed =>
            HostPaths.IsBelow(placed.File.Path, file.Path) || HostPaths.IsBelow(file.Path, placed.File.Path)
        );
    }

    private void ReportCollision(Host host, List<Conflict> conflicts, FindingBag findings)
    {
        var other = conflicts[0].OtherHost;
        var paths = conflicts.SelectMany(conflict => new[] { conflict.Path, conflict.OtherPath }).Distinct();
        var customFiles = topology.GetCustomFiles(host).Concat(topology.GetCustomFiles(other));
        var customPaths = customFiles.Select(custom => custom.File.Path).ToHashSet();
        var help = conflicts.Select(HelpFor).Distinct().ToList();
        findings.Add(
            Rule,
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

    private sealed record PlacedFile(Host Host, HostFile File);

    /// <summary>A file of a host, and the file of an earlier host that is in its way.</summary>
    private sealed record Conflict(string Path, Host OtherHost, string OtherPath);
}
