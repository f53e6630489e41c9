using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// Finds out which files belong to which agent. An agent reads the files that its start command names. Otherwise, all
/// files of a directory belong to one agent, unless several of them are whole configurations, such as
/// <c>server1.json</c> and <c>server2.json</c>. All agents share the rest then.
/// </summary>
internal sealed class AgentFinder
{
    /// <summary>Two files that disagree on one of these can be for two agents.</summary>
    private static readonly string[] OwnKeys = ["data_dir", "node_name", "bind_addr", "advertise_addr"];

    private readonly FoundFiles _found;
    private readonly FindingBag _findings;
    private readonly ILookup<string, ConfigFile> _directories;
    private readonly Dictionary<string, ConfigFile> _files;
    private readonly ILookup<(string Host, string? OnHost), ConfigFile> _onHosts;

    private AgentFinder(FoundFiles found, FindingBag findings)
    {
        _found = found;
        _findings = findings;
        _directories = found.Configs.ToLookup(f => f.DirectoryPath, StringComparer.Ordinal);
        _files = found
            .Configs.GroupBy(f => f.Path, StringComparer.Ordinal)
            .ToDictionary(g => g.Key, g => g.Last(), StringComparer.Ordinal);
        _onHosts = found.Configs.ToLookup(f =>
            (ImportPath.FromPath(f.DirectoryPath).Host, ImportPath.FromPath(f.DirectoryPath).OnHost)
        );
    }

    public static ImmutableArray<FoundAgent> Find(FoundFiles found, FindingBag findings) =>
        new AgentFinder(found, findings).Find();

    private ImmutableArray<FoundAgent> Find()
    {
        var agents = new List<FoundAgent>();
        var launchesWithoutFiles = new List<Launch>();
        var taken = new HashSet<ConfigFile>(ReferenceEqualityComparer.Instance);
        foreach (var launch in _found.Launches)
        {
            var files = FilesOf(launch);
            taken.UnionWith(files);
            if (launch.Command.HasFormat)
                _findings.Add(
                    ImportRules.Todo,
                    launch.Span,
                    "With `-config-format`, this agent reads files of any name. Only .hcl and .json files were read.",
                    "Use `consulgen import --hosts`, or add the settings of the other files."
                );
            var lacksNamedFiles = !launch.Command.Paths.IsEmpty && files.IsEmpty;
            if (launch.Command.IsDev && !lacksNamedFiles && files.All(f => f.HasOnlyServices))
                ReportDev(launch, files);
            else if (files.IsEmpty)
                launchesWithoutFiles.Add(launch);
            else
                agents.Add(CreateAgent(launch, ImportPath.FromPath(files[0].DirectoryPath), files));
        }

        var left = InDirectories(SkipSubdirectories(taken), agents);
        agents.AddRange(AssignLaunches(left, launchesWithoutFiles));
        // A directory with several agents, or with the directories of other agents, isn't named after one of them.
        var withSeveralAgents = agents.CountBy(a => a.Location.Host).Where(host => host.Value > 1).Select(h => h.Key);
        var parents = agents.SelectMany(a => ImportPath.ListParents(a.Location.Host));
        HashSet<string> shared = [.. withSeveralAgents, .. parents];
        var hostsByParent = agents.Select(a => a.Location.Host).Where(h => h.Length > 0).ToLookup(ImportPath.ParentOf);
        return
        [
            .. agents
                .Select(a => a.Name == a.Location.Name && shared.Contains(a.Location.Host) ? a with { Name = null } : a)
                .Select(a => a.Name is null or "consul" ? a with { Name = NameAfterConsul(a, hostsByParent) } : a)
                .Select(a => _found.Hosts.TryGetValue(a.Location.Host, out var host) ? a with { Host = host } : a),
        ];
    }

    /// <summary>
    /// A file, a unit or a directory <c>consul</c> is named after the program, and gives the agent no name. But a
    /// directory beside those of other hosts is a host too.
    /// </summary>
    private static string? NameAfterConsul(FoundAgent agent, ILookup<string, string> hostsByParent)
    {
        // Without a system directory such as `etc` below it, `consul` itself counts as one, and isn't in the location.
        var host = agent.Location.Host;
        var directory = agent.Location.Name == "consul" ? host : ImportPath.Combine(host, "consul");
        var hasFiles = agent.Files.Any(file => file.Path.StartsWith(directory + "/", StringComparison.Ordinal));
        var hasSiblings = hostsByParent[ImportPath.ParentOf(directory)].Any(other => other != host);
        return hasFiles && hasSiblings ? "consul" : null;
    }

    /// <summary>The files that no command names, without those below a directory that a command names.</summary>
    private List<ConfigFile> SkipSubdirectories(HashSet<ConfigFile> named)
    {
        var directories = named.Select(f => f.DirectoryPath).Where(d => d.EndsWith(".d", StringComparison.Ordinal));
        var read = directories.ToHashSet(StringComparer.Ordinal);
        var others = new List<ConfigFile>();
        foreach (var file in _found.Configs.Where(f => !named.Contains(f)))
            if (ImportPath.ListParents(file.DirectoryPath).Any(read.Contains))
                _findings.Add(ImportRules.OtherFile, new(file.Source, 1, 1, 1), "Consul doesn't read subdirectories.");
            else
                others.Add(file);
        return others;
    }

    private void ReportDev(Launch launch, ImmutableArray<ConfigFile> files)
    {
        var help = "To create a first cluster, run `consulgen init`.";
        var paths = string.Join(", ", files.Select(file => file.Path.Truncate()));
        if (!files.IsEmpty)
            help += $" Then add the services of {paths} below `services`.";
        _findings.Add(
            ImportRules.DevAgent,
            launch.Span,
            "This agent runs with `-dev` and keeps nothing on disk, so there is no cluster to import.",
            help
        );
    }

    private static FoundAgent CreateAgent(Launch launch, ImportPath place, ImmutableArray<ConfigFile> files) =>
        new(place, place.Name ?? launch.Name, files) { Launch = launch };

    /// <summary>The files that a command names on the same machine.</summary>
    private ImmutableArray<ConfigFile> FilesOf(Launch launch)
    {
        var found = new List<ConfigFile>();
        var host = ImportPath.FromPath(ImportPath.ParentOf(launch.Source.Path)).Host;
        var missing = new List<string>();
        foreach (var path in launch.Command.Paths)
        {
            var before = found.Count;
            found.AddRange(_onHosts[(host, path)].OrderBy(f => f.Path, StringComparer.Ordinal));
            var end = path.LastIndexOf('/');
            if (end > 0)
                found.AddRange(
                    _onHosts[(host, path[..end])].Where(f => f.Path.EndsWith(path[end..], StringComparison.Ordinal))
                );
            if (found.Count == before && path.StartsWith('/'))
                found.AddRange(FilesAt(ImportPath.Combine(host, path)));
            if (found.Count == before)
                found.AddRange(FindFilesBeside(launch.Source, path));
            if (found.Count == before)
                missing.Add(TruncatedText.Truncate(path));
        }

        if (found.Count > 0 && missing.Count > 0)
            _findings.Add(
                ImportRules.Todo,
                launch.Span,
                $"This agent also reads {string.Join(", ", missing)}, which import didn't find.",
                "If the host has files there, import them too."
            );
        // Consul reads a file each time that it is named, so the last time decides.
        return [.. Enumerable.Reverse(found).Distinct().Reverse()];
    }

    /// <param name="path">An imported file or directory.</param>
    private ImmutableArray<ConfigFile> FilesAt(string path) =>
        _files.TryGetValue(path, out var file) ? [file] : [.. _directories[path]];

    /// <summary>
    /// A relative path is relative to the file with the command. A file that will be copied to <c>/etc/consul.d</c>
    /// often lies next to the unit that names it there.
    /// </summary>
    private IEnumerable<ConfigFile> FindFilesBeside(SourceText source, string path)
    {
        var directory = ImportPath.ParentOf(source.Path);
        if (path.StartsWith('/'))
            path = path[(path.LastIndexOf('/') + 1)..];
        else if (_directories.Contains(ImportPath.Combine(directory, path)))
            return _directories[ImportPath.Combine(directory, path)];
        return _files.TryGetValue(ImportPath.Combine(directory, path), out var file) ? [file] : [];
    }

    /// <summary>
    /// Finds the agents among files that no command names. A directory with only services and checks isn't an agent.
    /// Its files are added to the agents on the same machine, or in a directory above or below.
    /// </summary>
    private List<FoundAgent> InDirectories(IEnumerable<ConfigFile> files, List<FoundAgent> known)
    {
        var agents = new List<FoundAgent>();
        var definitions = new List<IGrouping<string, ConfigFile>>();
        foreach (var directory in files.GroupBy(f => f.DirectoryPath, StringComparer.Ordinal))
            if (directory.All(f => f.HasOnlyServices))
                definitions.Add(directory);
            else
                agents.AddRange(InDirectory(directory.Key, [.. directory]));
        if (definitions.Count == 0)
            return agents;

        var machines = known.Concat(agents).ToLookup(a => a.Location.Host, StringComparer.Ordinal);
        var definitionsByAgent = new Dictionary<FoundAgent, List<ConfigFile>>(ReferenceEqualityComparer.Instance);
        foreach (var directory in definitions)
        {
            var owners = FindOwners(ImportPath.FromPath(directory.Key).Host, machines);
            foreach (var file in directory)
                ReportOwners(file, owners.Count);
            foreach (var owner in owners)
            {
                if (!definitionsByAgent.TryGetValue(owner, out var list))
                    definitionsByAgent[owner] = list = [];
                list.AddRange(directory);
            }
        }

        for (var i = 0; i < known.Count; i++)
            known[i] = AddDefinitions(known[i]);
        return [.. agents.Select(AddDefinitions)];

        FoundAgent AddDefinitions(FoundAgent agent) =>
            definitionsByAgent.TryGetValue(agent, out var list)
                ? agent with { Files = [.. agent.Files, .. list] }
                : agent;
    }

    private void ReportOwners(ConfigFile file, int owners) =>
        _findings.Add(
            owners == 0 ? ImportRules.LeftOut : ImportRules.Assumed,
            new SourceSpan(file.Source, 1, 1, 1),
            owners == 0
                ? "This file defines services or checks, but import found no agent near it."
                : "No command names this file. The inventory gives its settings to the "
                    + $"{Quantity.Format(owners, "agent")} near it.",
            owners == 0
                ? "Import the agent's directory too, or add them below `services`."
                : "Remove them from hosts that don't run them."
        );

    private static List<FoundAgent> FindOwners(string host, ILookup<string, FoundAgent> machines)
    {
        for (var above = host; ; above = ImportPath.ParentOf(above))
        {
            if (machines.Contains(above))
                return [.. machines[above]];
            if (above.Length == 0)
                break;
        }

        return [.. machines.Where(m => m.Key.StartsWith(host + "/", StringComparison.Ordinal)).SelectMany(m => m)];
    }

    private IEnumerable<FoundAgent> InDirectory(string directory, ImmutableArray<ConfigFile> files)
    {
        var place = ImportPath.FromPath(directory);
        // Consul reads files in the order of their names.
        var sorted = files.Sort((a, b) => string.CompareOrdinal(a.Path, b.Path));
        var roles = sorted.Where(f => f.Stem is "server" or "client").ToList();
        var whole = roles.Count > 1 ? roles : sorted.Where(f => f.IsComplete).ToList();
        // Consul reads all files of a `consul.d`, so they belong to one agent. They count as alternatives only if
        // several of them set `server`.
        var isConsulDirectory = Path.GetFileName(directory) == "consul.d";
        var isOneAgent = isConsulDirectory && sorted.Count(f => f.Config["server"] is not null) < 2;
        if (isOneAgent || (roles.Count < 2 && !AreSeveral(whole)))
        {
            foreach (var other in whole.Skip(1))
                if (Array.Find(OwnKeys, key => Differ(whole[0], other, key)) is { } key)
                    _findings.Add(
                        ImportRules.Todo,
                        new SourceSpan(other.Source, 1, 1, 1),
                        $"This file and {Path.GetFileName(whole[0].Path).Truncate()} set different values for `{key}`. "
                            + "The inventory has one agent that reads both.",
                        "If they configure different agents, move each to its own directory."
                    );
            return [new FoundAgent(place, place.Name, sorted)];
        }

        _findings.Add(
            ImportRules.SeveralAgents,
            new SourceSpan(whole[0].Source, 1, 1, 1),
            $"ConsulGen guesses that {HostNames.Short(whole.Select(f => Path.GetFileName(f.Path).Truncate()))} "
                + "configure different agents.",
            "If one agent reads them all, add its unit or command line to the files."
        );
        var shared = sorted.Except(whole).ToList();
        foreach (var file in shared)
            ReportOwners(file, whole.Count);
        return whole.Select(own => new FoundAgent(
            place,
            own.Stem,
            [.. shared.Append(own).OrderBy(f => f.Path, StringComparer.Ordinal)]
        ));
    }

    /// <summary>
    /// Whether the files name different agents, or are whole configurations of a server and a client.
    /// </summary>
    private static bool AreSeveral(List<ConfigFile> files) =>
        Array.Exists(["node_name", "node_id", "advertise_addr", "bind_addr"], key => Differ(files, key))
        || Differ([.. files.Where(f => f.Config["data_dir"] is not null)], "server");

    private static bool Differ(List<ConfigFile> files, string key) =>
        files.Select(f => f.Config.Text(key)).OfType<string>().Distinct(StringComparer.Ordinal).Skip(1).Any();

    /// <summary>
    /// Assigns start commands that name no known files: to agents on the same machine, or in a directory below. A
    /// command with enough flags is an agent without files.
    /// </summary>
    private IEnumerable<FoundAgent> AssignLaunches(List<FoundAgent> agents, List<Launch> launches)
    {
        // Without -config-dir and -config-file, Consul reads no files.
        var machines = launches.Where(l => l.Command.MayReadFiles)
            .ToLookup(l => ImportPath.FromPath(ImportPath.ParentOf(l.Source.Path)).Host, StringComparer.Ordinal);
        var started = agents.ConvertAll(a => a with { Launch = FindNearestLaunch(a, machines) });
        var used = started.Select(a => a.Launch).ToHashSet(ReferenceEqualityComparer.Instance);
        // A repository often has one unit for all of its hosts. So a single unassigned command goes to all agents.
        var noneHasLaunch = started.Count > 0 && started.TrueForAll(a => a.Launch is null);
        if (noneHasLaunch && launches is [{ Command: { IsComplete: false, MayReadFiles: true } } only])
        {
            started = started.ConvertAll(a => a with { Launch = only });
            used.Add(only);
            _findings.Add(
                ImportRules.Assumed,
                only.Span,
                "The inventory assumes that this command starts the agents of all imported files.",
                "Check `consul.binary`, `consul.user` and `consul.config_dir`."
            );
        }

        foreach (var agent in started)
        {
            if (agent is { Launch.Command.Paths: [var path, ..], Location.OnHost: { } directory } && path != directory)
                _findings.Add(
                    ImportRules.Todo,
                    agent.Launch.Span,
                    $"This agent reads {TruncatedText.Truncate(path)}, but the inventory has the files in "
                        + $"{TruncatedText.Truncate(directory)}.",
                    "Check which files the agent reads on the host."
                );
            yield return agent;
        }

        foreach (var agent in CreateFromFlags(launches.Where(l => !used.Contains(l))))
            yield return agent;
    }

    private IEnumerable<FoundAgent> CreateFromFlags(IEnumerable<Launch> launches)
    {
        foreach (var launch in launches)
        {
            if (launch.Command.IsDev)
            {
                ReportDev(launch, []);
                continue;
            }

            if (launch.Command.IsComplete)
                yield return CreateAgent(
                    launch,
                    new ImportPath(ImportPath.FromPath(ImportPath.ParentOf(launch.Source.Path)).Host, null),
                    []
                );
            if (!launch.Command.IsComplete || !launch.Command.Paths.IsEmpty)
                _findings.Add(
                    ImportRules.Todo,
                    launch.Span,
                    "The files that this agent reads are missing from the import. Its role and settings may be wrong.",
                    launch.Command.Paths.IsEmpty
                        ? null
                        : $"Import {string.Join(", ", launch.Command.Paths.Select(p => TruncatedText.Truncate(p)))} of "
                            + "that machine too."
                );
        }
    }

    private static Launch? FindNearestLaunch(FoundAgent agent, ILookup<string, Launch> machines)
    {
        for (var above = agent.Location.Host; ; above = ImportPath.ParentOf(above))
        {
            var near = machines[above].ToList();
            if (near.Count == 1)
                return near[0];
            if (near.Count > 1)
            {
                var role = agent.Config.Flag("server") is true ? "server" : "client";
                return near.Find(l => l.Name == agent.Name)
                    ?? near.Find(l => l.Name?.Contains(role, StringComparison.Ordinal) is true);
            }

            if (above.Length == 0)
                return null;
        }
    }

    private static bool Differ(ConfigFile a, ConfigFile b, string key) =>
        a.Config.Text(key) is { } first && b.Config.Text(key) is { } second && first != second;
}
