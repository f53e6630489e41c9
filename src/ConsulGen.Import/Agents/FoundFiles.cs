using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Reads all files: configurations, start commands, and the hosts of a bundle.</summary>
internal sealed class FoundFiles
{
    private readonly FindingBag _findings;
    private readonly ILookup<string, SourceText> _files;
    private readonly ILookup<(string Host, string Name), SourceText> _dropIns;

    private readonly List<ConfigFile> _configs = [];
    private readonly List<Launch> _launches = [];
    private readonly Dictionary<string, BundledHost> _hosts = new(StringComparer.Ordinal);

    /// <summary>Paths of files that add to other files, such as an <c>EnvironmentFile</c>.</summary>
    private readonly ConcurrentQueue<string> _used = [];

    /// <summary>The files that it has tried to read.</summary>
    private readonly List<SourceText> _read = [];

    private readonly UnitFile.Parser _units = new();

    public IReadOnlyList<ConfigFile> Configs => _configs;

    public IReadOnlyList<Launch> Launches => _launches;

    /// <summary>By directory.</summary>
    public IReadOnlyDictionary<string, BundledHost> Hosts => _hosts;

    private FoundFiles(FindingBag findings, IReadOnlyCollection<SourceText> files)
    {
        _findings = findings;
        _files = files.ToLookup(f => f.Path, StringComparer.Ordinal);
        _dropIns = files
            .Where(f => f.Path.EndsWith(".conf", StringComparison.Ordinal))
            // A bundle's drop-ins belong to its other services, which AddBundledHost reports.
            .Where(f => !LaunchSettings.IsOfBundle(f))
            .ToLookup(f => SplitHostAndName(ImportPath.ParentOf(f.Path)));
    }

    private static (string Host, string Name) SplitHostAndName(string path) =>
        (ImportPath.FromPath(ImportPath.ParentOf(path)).Host, Path.GetFileName(path));

    public static FoundFiles Read(IReadOnlyCollection<SourceText> files, FindingBag findings)
    {
        var found = new FoundFiles(findings, files);
        // install.conf says more than setup.sh, and sorts first.
        var descriptions = files
            .Where(BundledHost.Describes)
            .GroupBy(f => ImportPath.ParentOf(f.Path))
            .ToDictionary(group => group.Key, group => group.MinBy(f => f.Path, StringComparer.Ordinal));
        foreach (var file in OnHosts(files))
        {
            if (FindHostOfTemplate(file.Path) is { } host && descriptions.ContainsKey(host))
                continue;
            if (!descriptions.TryGetValue(ImportPath.ParentOf(file.Path), out var description))
                found._read.Add(file);
            else if (file == description)
                found.AddBundledHost(file);
        }

        // The commands come first, because they say which configuration files Consul reads.
        var byKind = found._read.ToLookup(file => AgentCommand.IsConfigFile(file.Path));
        found._launches.AddRange(findings.ReadAll([.. byKind[false]], found.ReadLaunches).SelectMany(some => some));
        HashSet<string> named = [.. found._launches.SelectMany(launch => launch.Command.Paths)];
        var configs = findings.ReadAll([.. byKind[true]], (f, own) => ConfigFile.Read(f, IsReadByAgent(f, named), own));
        found._configs.AddRange(configs.OfType<ConfigFile>());
        found.ReportGroups();
        found.ReportUnreadFiles();
        return found;
    }

    /// <summary>The host's directory, if the path is that of an app's file that still lacks its token.</summary>
    private static string? FindHostOfTemplate(string path) =>
        $"/{path}".Split($"/{HostFile.TemplateDirectory}/etc/") is [var host, _] ? (host == "" ? "" : host[1..]) : null;

    private void ReportGroups()
    {
        var byHost = _read.Where(f => Path.GetExtension(f.Path) is ".conf" or ".ini").ToLookup(FindHost);
        foreach (var launches in _launches.GroupBy(launch => FindHost(launch.Source)))
            ProgramReader.ReportGroups(byHost[launches.Key], launches, _findings);

        static string FindHost(SourceText file) => SplitHostAndName(file.Path).Host;
    }

    private void ReportUnreadFiles()
    {
        HashSet<string> used = [.. _used, .. _configs.Select(c => c.Path), .. _launches.Select(l => l.Source.Path)];
        used.UnionWith(_findings.Findings.Select(f => f.Span.Path));
        var scripts = _launches.Where(l => l.Name is null).Select(l => Path.GetFileName(l.Source.Path)).ToHashSet();
        foreach (var file in _read.Where(f => !used.Contains(f.Path)))
        {
            if (_hosts.ContainsKey(ImportPath.FromPath(ImportPath.ParentOf(file.Path)).Host))
                continue;
            if (Path.GetFileName(file.Path) == "consul.service" || UnitReader.StartsAny(file, scripts))
                _findings.Add(
                    ImportRules.Todo,
                    new SourceSpan(file, 1, 1, 1),
                    "This file doesn't run `consul agent` directly, so the inventory lacks its user and settings.",
                    "Set `consul.user` and `consul.unit`, and add the settings below `systemd` or `supervisor`."
                );
            else
                UnreadFiles.Report(file, _findings);
        }
    }

    /// <summary>
    /// Leaves out the files of bundles that aren't below <c>hosts</c>, because they aren't on any machine. That
    /// includes a pool's directory without its bundle, whose configuration is only a template.
    /// </summary>
    private static IEnumerable<SourceText> OnHosts(IReadOnlyCollection<SourceText> files)
    {
        var bundles = files
            .Where(f => f.Path.EndsWith(Manifest.FileName, StringComparison.Ordinal))
            .Where(f => Manifest.Parse(f.Text) is not null)
            .Select(f => f.Path[..^Manifest.FileName.Length])
            .ToHashSet(StringComparer.Ordinal);
        const string OfPool = "rootfs" + Pool.SettingsFile;
        var pools = files.Where(f => f.Path.EndsWith(OfPool, StringComparison.Ordinal));
        bundles.UnionWith(pools.Select(f => f.Path[..^OfPool.Length]));
        return files.Where(file =>
        {
            for (var end = 0; end <= file.Path.Length; end++)
            {
                var endsDirectory = end == 0 || file.Path[end - 1] == '/';
                if (endsDirectory && bundles.Contains(file.Path[..end]))
                    return file.Path.AsSpan(end).StartsWith("hosts/");
            }

            return true;
        });
    }

    private void AddBundledHost(SourceText conf)
    {
        var directory = ImportPath.ParentOf(conf.Path);
        var template = _files[directory + "/secrets.json"].FirstOrDefault();
        var host = _hosts[directory] = BundledHost.Read(conf, template, _findings);
        // A server's bind-address socket isn't reported as lost. It follows from the Consul version, so the new bundle
        // has it too.
        var unread = host.ExtraUnits.RemoveAll(unit =>
            unit.EndsWith(RaftReplay.UnitSuffix + ".socket", StringComparison.Ordinal)
        );
        if (unread.Length > 0)
            ReportSkipped(
                conf,
                $"Import doesn't read {string.Join(", ", unread.Select(u => TruncatedText.Truncate(u)))}, "
                    + "which this bundle installs too.",
                "From the inventory of the bundle, copy `backup`, `dns_forward`, `envoy`, `firewall` and `rejoin`."
            );
        if (host.LacksSecrets)
            _findings.Add(
                ImportRules.Todo,
                new SourceSpan(conf, 1, 1, 1),
                "This agent has a `secrets.json`, whose settings a committed bundle doesn't show.",
                "Copy `gossip`, `acl` and `secrets` from the inventory of the bundle."
            );
        if (host.Role == "load_balancer")
            ReportSkipped(conf, "This host is a load balancer.", "Add it to `load_balancers`, with its `listeners`.");
    }

    private List<Launch> ReadLaunches(SourceText source, FindingBag findings)
    {
        var directory = ImportPath.ParentOf(source.Path);
        return Path.GetExtension(source.Path) switch
        {
            ".service" => ReadUnit(source, directory, findings) is { } launch ? [launch] : [],
            ".conf" or ".ini" when source.Text.Contains("[program:", StringComparison.Ordinal) =>
                [.. ProgramReader.Read(source, ImportPath.FromPath(directory).OnHost, findings)],
            _ => CommandLineReader.Read(source, findings),
        };
    }

    /// <param name="named">The files and directories that the commands name.</param>
    private static bool IsReadByAgent(SourceText file, HashSet<string> named)
    {
        var directory = ImportPath.ParentOf(file.Path);
        var onHost = ImportPath.FromPath(directory).OnHost ?? directory;
        return Path.GetFileName(directory) == "consul.d"
            || named.Overlaps([onHost, $"{onHost}/{Path.GetFileName(file.Path)}"]);
    }

    /// <summary>
    /// Reads a unit with its drop-ins, which apply in the order of their names. A drop-in in /etc hides others with the
    /// same name.
    /// </summary>
    private Launch? ReadUnit(SourceText unit, string directory, FindingBag findings)
    {
        var dropIns = _dropIns[SplitHostAndName(unit.Path + ".d")]
            .OrderBy(f => Path.GetFileName(f.Path), StringComparer.Ordinal)
            .ThenByDescending(f => f.Path.Contains("etc/systemd/", StringComparison.Ordinal))
            .ToList();
        var files = dropIns.DistinctBy(f => Path.GetFileName(f.Path)).Prepend(unit).Select(_units.Parse);
        var onHost = ImportPath.FromPath(directory).OnHost;
        var launch = UnitReader.Read([.. files], onHost, path => FindEnvironmentFile(directory, path), findings);
        if (launch is not null)
            dropIns.ForEach(file => _used.Enqueue(file.Path));
        return launch;
    }

    /// <summary>The file at this path on the unit's machine, or with the same name next to the unit.</summary>
    private SourceText? FindEnvironmentFile(string unitDirectory, string path)
    {
        string[] paths =
        [
            ImportPath.Combine(ImportPath.FromPath(unitDirectory).Host, path),
            ImportPath.Combine(unitDirectory, Path.GetFileName(path)),
        ];
        var file = paths.SelectMany(p => _files[p]).FirstOrDefault();
        if (file is not null)
            _used.Enqueue(file.Path);
        return file;
    }

    private void ReportSkipped(SourceText source, string reason, string help) =>
        _findings.Add(ImportRules.NotCarriedOver, new SourceSpan(source, 1, 1, 1), reason, help);
}
