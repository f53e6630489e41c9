using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Reads what <c>collect.yml</c> has saved of one machine: facts about each agent, and files below <c>rootfs</c>. The
/// facts say which files belong to which agent, so nothing is guessed.
/// </summary>
public sealed class CollectedHost
{
    public const string FactsFile = "consulgen-facts.json";

    private readonly string _root;
    private readonly MapValue _facts;
    private readonly ILookup<string, SourceText> _directories;
    private readonly FindingBag _findings;

    private CollectedHost(SourceText facts, ILookup<string, SourceText> directories, FindingBag findings)
    {
        _directories = directories;
        _findings = findings;
        _root = ImportPath.Combine(ImportPath.ParentOf(facts.Path), "rootfs");
        _facts = ConfigText.Read(facts, findings) ?? MapValue.Empty;
    }

    /// <summary>The Ansible playbook that collects the hosts.</summary>
    public static string Playbook => Resources.Text("collect.yml", typeof(CollectedHost).Assembly);

    /// <summary>Returns the agents of all collected machines, and the files that belong to none of them.</summary>
    internal static (List<FoundAgent> Agents, List<SourceText> Others) Read(
        IReadOnlyCollection<SourceText> files,
        FindingBag findings
    )
    {
        var facts = files.Where(f => Path.GetFileName(f.Path) == FactsFile).ToList();
        var directories = files.ToLookup(f => ImportPath.ParentOf(f.Path), StringComparer.Ordinal);
        var hosts = facts.ConvertAll(f => new CollectedHost(f, directories, findings));
        var roots = hosts.Select(h => h._root).ToHashSet(StringComparer.Ordinal);
        return (
            [.. hosts.SelectMany(h => h.ReadAgents())],
            [.. files.Except(facts).Where(f => !ImportPath.ListParents(f.Path).Any(roots.Contains))]
        );
    }

    /// <summary>
    /// Reports members that weren't collected, and agents that may belong to another cluster. The members come from
    /// Serf's snapshot file, which can lack the last ones that joined, because it is buffered (1.7.3 and 1.22.7).
    /// </summary>
    internal static void CheckMembers(List<ImportedHost> hosts, FindingBag findings)
    {
        foreach (var datacenter in hosts.GroupBy(h => h.Datacenter, StringComparer.Ordinal))
        {
            if (datacenter.FirstOrDefault(h => h is { IsServer: true, Found.IsRunning: true }) is not { } server)
                continue;
            var members = server.Found.Facts.Map("members");
            var missing = members.Entries.Select(e => e.Key).Except(datacenter.Select(NodeOf)).ToList();
            if (missing.Count > 0)
                findings.Add(
                    ImportRules.NotCarriedOver,
                    SourceSpan.None,
                    $"{datacenter.Key} has members that weren't collected: {HostNames.Short(missing)}.",
                    "Add them to your Ansible inventory, or to this one with `managed: false`."
                );
            var unlisted = datacenter.Where(h => h.Found.IsRunning && members[NodeOf(h)] is null).ToList();
            if (unlisted.Count > 0 && !members.IsEmpty)
                findings.Add(
                    ImportRules.Todo,
                    SourceSpan.None,
                    $"{HostNames.Short(unlisted.Select(h => h.Name))} may belong to another cluster "
                        + $"than {server.Name}.",
                    $"The member list on {server.Name}'s disk can be out of date. To check, run `consul members` "
                        + "there. With ACLs, use a token that can read all nodes. "
                        + "If the hosts belong to several clusters, import each cluster with `-- --limit PATTERN`."
                );
        }

        static string NodeOf(ImportedHost host) => host.Agent.Text("node_name") is [_, ..] name ? name : host.Name;
    }

    internal static string[] Texts(Value? list) => [.. (list as ListValue)?.Items.Select(i => $"{i}") ?? []];

    private IEnumerable<FoundAgent> ReadAgents()
    {
        if (_facts["error"] is ScalarValue error)
            _findings.Add(
                ImportRules.Todo,
                error.Span,
                $"Import couldn't read this host: {error.Text.Trim().Split('\n')[0].TrimEnd('.', '\r')}.",
                "Import again. If it has no agent, leave it out: add `-- --limit PATTERN`."
            );
        foreach (var agent in (_facts["agents"] as ListValue)?.Items.OfType<MapValue>() ?? [])
        {
            if (ReadLaunch(agent) is not { } launch)
                continue;
            var paths = launch.Command.Paths.Select(p => Resolve(agent, p)).ToImmutableArray();
            var files = paths.SelectMany(p => FindConfigFiles(p, launch));
            yield return new FoundAgent(
                new ImportPath(ImportPath.ParentOf(_root), null),
                _facts.Text("ansible_name"),
                [.. files.Select(f => ConfigFile.ReadKnown(f, _findings)).OfType<ConfigFile>()]
            )
            {
                Launch = launch with { Command = launch.Command with { Paths = paths } },
                Facts = Merge.Maps(_facts.Without("agents"), agent),
            };
        }
    }

    private static string Resolve(MapValue agent, string path) =>
        ImportPath.Combine(path.StartsWith('/') ? "/" : agent.Text("directory") ?? "/", path);

    /// <summary>
    /// The saved copy of a file of this host, or null. A path must stay below <c>rootfs</c>, because the files of
    /// another host can have more powerful tokens.
    /// </summary>
    private SourceText? FindFile(string path)
    {
        var saved = ImportPath.Combine(_root, path);
        if (!StandardDirectories.IsBelow(saved, _root))
            return null;
        return _directories[ImportPath.ParentOf(saved)].FirstOrDefault(f => f.Path == saved);
    }

    /// <summary>Consul reads a directory in the order of names, and skips other formats (builder.go).</summary>
    private IEnumerable<SourceText> FindConfigFiles(string path, Launch launch)
    {
        IEnumerable<SourceText> files = FindFile(path) is { } file ? [file] : _directories[_root + path];
        if (!files.Any() && AgentCommand.IsConfigFile(path))
            _findings.Add(
                ImportRules.Todo,
                launch.Span,
                $"This agent has read {TruncatedText.Truncate(path)}, which its host no longer has.",
                "Add its settings to the inventory."
            );
        return files
            .Where(f => launch.Command.HasFormat || AgentCommand.IsConfigFile(f.Path))
            .OrderBy(f => f.Path, StringComparer.Ordinal);
    }

    /// <summary>
    /// Reads how the agent is started. For a running agent, the command of its process counts, whatever its unit says.
    /// </summary>
    private Launch? ReadLaunch(MapValue agent)
    {
        var span = agent["args"]?.Span ?? agent.Span;
        var unit = agent.Text("unit");
        var running = Texts(agent["args"]) is [_, _, .. var flags]
            ? AgentCommand.Read(agent.Text("binary") ?? "", [.. flags], span, _findings)
            : null;
        var paths = Texts(agent["unit_files"]);
        var files = paths.Select(FindFile).OfType<SourceText>().ToImmutableArray();
        var launch = files switch
        {
            [var file, ..] when agent.Text("manager") == "supervisor" => ProgramReader
                .Read(file, ImportPath.ParentOf(paths[0]), _findings, unit, running)
                .FirstOrDefault(),
            [] => null,
            _ => UnitReader.Read([.. files.Select(f => new UnitFile(f))], null, FindFile, _findings, unit, running),
        };
        ProgramReader.ReportGroups(files, launch is null ? [] : [launch], _findings);
        if (launch is null)
            _findings.Add(
                running is null ? ImportRules.Todo : ImportRules.NotCarriedOver,
                span,
                running is null
                    ? "This agent is stopped, and import can't read its unit."
                    : "This agent has no unit or supervisor program, so a deployment can't stop it.",
                running is null
                    ? "Start it, and import again."
                    : "If runit or another service manager runs it, put its commands into `consul.service_manager`. "
                        + "Otherwise, stop it, and deploy its host with --limit. Change one server at a time."
            );
        else if (running is null)
            _findings.Add(ImportRules.Assumed, span, "This agent is stopped. The first deployment starts it.");
        return launch ?? (running is null ? null : new Launch(span, null, running));
    }
}
