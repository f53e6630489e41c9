namespace ConsulGen.Import;

/// <summary>Reads all files: configurations, start commands, and the hosts of a bundle.</summary>
internal sealed class FoundFiles
{
    private readonly FindingBag _findings;
    private readonly ILookup<string, SourceText> _files;
    private readonly ILookup<(string Host, string Name), SourceText> _dropIns;

    /// <summary>Whether the Ansible role has only one template with <c>server</c>, which is always true.</summary>
    private readonly bool _roleInstallsServers;

    /// <summary>Files in group_vars and host_vars.</summary>
    private readonly ImmutableArray<SourceText> _variables;
    private readonly List<(Launch Launch, ConfigFile Config)> _ansibleAgents = [];
    private readonly List<ConfigFile> _configs = [];
    private readonly List<Launch> _launches = [];
    private readonly Dictionary<string, BundledHost> _hosts = new(StringComparer.Ordinal);

    /// <summary>Paths of files that add to other files, such as an <c>EnvironmentFile</c>.</summary>
    private readonly HashSet<string> _used = new(StringComparer.Ordinal);

    /// <summary>The files that readers got, including those that scripts write.</summary>
    private readonly List<SourceText> _read = [];

    public IReadOnlyList<ConfigFile> Configs => _configs;

    public IReadOnlyList<Launch> Launches => _launches;

    /// <summary>By directory.</summary>
    public IReadOnlyDictionary<string, BundledHost> Hosts => _hosts;

    /// <summary>Consul releases that scripts install.</summary>
    public HashSet<ConsulVersion> Releases { get; } = [];

    private FoundFiles(FindingBag findings, IReadOnlyCollection<SourceText> files)
    {
        _findings = findings;
        _files = files.ToLookup(f => f.Path, StringComparer.Ordinal);
        _variables = [.. OnHosts(files).Where(f => IsVariables(f.Path))];
        _dropIns = files
            .Where(f => f.Path.EndsWith(".conf", StringComparison.Ordinal))
            // A bundle's drop-ins belong to its other services, which AddBundledHost reports.
            .Where(f => !UnitReader.IsOfBundle(f))
            .ToLookup(f => SplitHostAndName(ImportPath.ParentOf(f.Path)));
        var templates = files
            .Where(f => Path.GetExtension(f.Path) == ".j2" && f.Path.Contains("consul/", StringComparison.Ordinal))
            .Where(f => !f.Text.Contains("[Service]", StringComparison.Ordinal))
            .Where(f => UnreadFiles.MentionsAgent(f.Text) || UnreadFiles.FindServerValue(f.Text) is not null)
            .ToList();
        _roleInstallsServers =
            templates is [var only]
            && !Path.GetFileName(only.Path).Contains("server", StringComparison.Ordinal)
            && UnreadFiles.FindServerValue(only.Text) == "true";
    }

    /// <summary>Directories with a template in which a variable decides between server and client.</summary>
    public HashSet<string> DirectoriesWithUnknownRole { get; } = new(StringComparer.Ordinal);

    private static (string Host, string Name) SplitHostAndName(string path) =>
        (ImportPath.FromPath(ImportPath.ParentOf(path)).Host, Path.GetFileName(path));

    /// <summary>Agents whose configuration comes from Ansible's variables.</summary>
    public IReadOnlyList<(Launch Launch, ConfigFile Config)> AnsibleAgents => _ansibleAgents;

    public static FoundFiles Read(IReadOnlyCollection<SourceText> files, FindingBag findings)
    {
        var found = new FoundFiles(findings, files);
        var bundled = files
            .Where(f => f.Path.EndsWith(BundledHost.ConfPath, StringComparison.Ordinal))
            .Select(f => ImportPath.ParentOf(f.Path))
            .ToHashSet(StringComparer.Ordinal);
        foreach (var file in OnHosts(files))
        {
            if (IsVariables(file.Path))
                continue;
            if (!bundled.Contains(ImportPath.ParentOf(file.Path)))
                found.Add(file);
            else if (file.Path.EndsWith(BundledHost.ConfPath, StringComparison.Ordinal))
                found.AddBundledHost(file);
        }

        found.ReportVariablesWithoutHosts();
        found.ReportUnreadFiles();
        return found;
    }

    private void ReportUnreadFiles()
    {
        _used.UnionWith(_configs.Select(c => c.Path));
        _used.UnionWith(_launches.Concat(_ansibleAgents.Select(d => d.Launch)).Select(l => l.Source.Path));
        _used.UnionWith(_findings.Findings.Select(f => f.Span.Path));
        var scripts = _launches.Where(l => l.Name is null).Select(l => Path.GetFileName(l.Source.Path)).ToHashSet();
        foreach (var file in _read.Concat(_variables).Where(f => !_used.Contains(f.Path)))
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

    /// <summary>A dynamic inventory isn't a file.</summary>
    private void ReportVariablesWithoutHosts()
    {
        var file = _variables.FirstOrDefault(f => f.Text.Contains("\nconsul_", StringComparison.Ordinal));
        if (_ansibleAgents.Count == 0 && file is not null)
            _findings.Add(
                ImportRules.Todo,
                new SourceSpan(file, 1, 1, 1),
                "These variables configure agents, but import found no Ansible inventory with their hosts.",
                "Run `ansible-inventory --list --yaml --output hosts.yml`, and import hosts.yml too."
            );
    }

    private static bool IsVariables(string path) =>
        path.Split('/') is [.. var directories, _] && directories.Any(f => f is "group_vars" or "host_vars");

    /// <summary>In a bundle, only the files below <c>hosts</c> are on machines.</summary>
    private static IEnumerable<SourceText> OnHosts(IReadOnlyCollection<SourceText> files)
    {
        var bundles = files
            .Where(f =>
                f.Path.EndsWith(Manifest.FileName, StringComparison.Ordinal)
                && f.Text.Contains("\"sha256\"", StringComparison.Ordinal)
            )
            .Select(f => f.Path[..^Manifest.FileName.Length])
            .ToHashSet(StringComparer.Ordinal);
        return files.Where(file =>
        {
            for (var end = 0; end >= 0; end = file.Path.IndexOf('/', end) is >= 0 and var slash ? slash + 1 : -1)
                if (bundles.Contains(file.Path[..end]))
                    return file.Path.AsSpan(end) is ['h', 'o', 's', 't', 's', '/', ..];
            return true;
        });
    }

    private void AddBundledHost(SourceText conf)
    {
        var directory = ImportPath.ParentOf(conf.Path);
        var template = _files[directory + "/secrets.json"].FirstOrDefault();
        var host = _hosts[directory] = BundledHost.Read(conf, template, _findings);
        if (host.Helpers.Length > 0)
            ReportSkipped(
                conf,
                $"Import doesn't read {string.Join(", ", host.Helpers.Select(h => TruncatedText.Truncate(h)))}, which "
                    + "this bundle installs too.",
                "Add `backup`, `dns_forward` and `firewall` as in the inventory of the bundle."
            );
        if (host.Role == "load_balancer")
            ReportSkipped(conf, "This host is a load balancer.", "Add it to `load_balancers`, with its `listeners`.");
    }

    private void Add(SourceText source)
    {
        var directory = ImportPath.ParentOf(source.Path);
        var name = source.Path[(source.Path.LastIndexOf('/') + 1)..];
        _read.Add(source);
        switch (name[(name.LastIndexOf('.') + 1)..].ToLowerInvariant())
        {
            case "hcl" or "json":
                if (ConfigFile.Read(source, _findings) is { } config)
                    _configs.Add(config);
                else if (UnreadFiles.FindServerValue(source.Text) is ['$', ..] or ['{', '{', ..])
                    DirectoriesWithUnknownRole.Add(directory);
                else
                    Releases.UnionWith(ScriptReader.Releases(source));
                break;
            case "service":
                AddUnit(source, directory);
                break;
            case "conf" or "ini" when source.Text.Contains("[program:", StringComparison.Ordinal):
                _launches.AddRange(UnitReader.Supervisor(source, ImportPath.FromPath(directory).OnHost, _findings));
                break;
            case "hosts" or "ini" or "inv" or "inventory":
            case not null when source.Text.Contains("[consul_instances", StringComparison.Ordinal):
                AddInventory(source);
                break;
            case "yml" or "yaml":
                foreach (var (launch, local) in ComposeReader.Agents(source, _findings))
                {
                    _launches.Add(launch);
                    if (local is not null)
                        Add(local);
                }

                if (IsKubernetes(source.Text))
                    ReportSkipped(
                        source,
                        "This file runs Consul on Kubernetes.",
                        "ConsulGen configures agents on machines. You can add these with `managed: false`."
                    );
                AddInventory(source);
                if (directory.EndsWith("/defaults", StringComparison.Ordinal))
                    Releases.UnionWith(ScriptReader.Releases(source));
                break;
            case "template" or "tmpl" or "tpl":
                AddTemplate(source);
                break;
            case not null when IsScript(source):
                AddScript(ScriptReader.Expanded(source));
                break;
            case "dockerfile" or "env":
                Releases.UnionWith(ScriptReader.Releases(ScriptReader.Expanded(source)));
                break;
        }
    }

    /// <summary>Drop-ins apply in the order of their names. One in /etc hides others with the same name.</summary>
    private void AddUnit(SourceText unit, string directory)
    {
        var dropIns = _dropIns[SplitHostAndName(unit.Path + ".d")]
            .OrderBy(f => Path.GetFileName(f.Path), StringComparer.Ordinal)
            .ThenByDescending(f => f.Path.Contains("etc/systemd/", StringComparison.Ordinal))
            .ToList();
        var active = dropIns.DistinctBy(f => Path.GetFileName(f.Path)).ToImmutableArray();
        var onHost = ImportPath.FromPath(directory).OnHost;
        foreach (
            var launch in UnitReader.Systemd(unit, active, onHost, p => FindEnvironmentFile(directory, p), _findings)
        )
        {
            _launches.Add(launch);
            _used.UnionWith(dropIns.Select(f => f.Path));
            foreach (var dropIn in active)
                _findings.Add(
                    ImportRules.Assumed,
                    new SourceSpan(dropIn, 1, 1, 1),
                    "Import merged this drop-in into the unit. If it stays on the host, it overrides the new unit.",
                    "Remove it when you install the bundle."
                );
        }
    }

    private static bool IsScript(SourceText file) =>
        Path.GetExtension(file.Path) switch
        {
            ".sh" or ".bash" => true,
            "" => Path.GetFileName(file.Path) == "Vagrantfile" || file.Text is ['#', '!', ..],
            _ => false,
        };

    /// <summary>Reads <c>a.json.tpl</c> as <c>a.json</c>, if it has placeholders only within strings.</summary>
    private void AddTemplate(SourceText template)
    {
        var file = new SourceText(Path.ChangeExtension(template.Path, null), template.Text);
        if (
            Path.GetExtension(file.Path) is not (".hcl" or ".json")
            || _files.Contains(file.Path)
            || ConfigText.Read(file, new FindingBag()) is null
            || ConfigFile.Read(file, _findings) is not { } config
        )
            return;
        _configs.Add(config);
        _findings.Add(
            ImportRules.Todo,
            new SourceSpan(template, 1, 1, 1),
            "Import read this template as the file of one agent, without running it.",
            "Replace its placeholders in the inventory, and check which hosts use it."
        );
    }

    private void AddScript(SourceText script)
    {
        var files = ScriptReader.Files(script).ToList();
        foreach (var (file, _, _) in files)
            // A script can write another script, but this doesn't look further.
            if (IsScript(file))
                _read.Add(file);
            else
                Add(file);
        // What the script does besides writing files may still need a note.
        var rest = Enumerable.Reverse(files).Aggregate(script.Text, (text, f) => text.Remove(f.From, f.To - f.From));
        if (files.Count > 0 && !UnreadFiles.MentionsAgent(rest))
            _used.Add(script.Path);
        _launches.AddRange(ScriptReader.Agents(script, files, _findings));
        ScriptReader.ReportEdits(script, files.Select(f => f.File), _findings);
        Releases.UnionWith(ScriptReader.Releases(script));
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
            _used.Add(file.Path);
        return file;
    }

    private static bool IsKubernetes(string text) =>
        text.Contains("apiVersion:", StringComparison.Ordinal)
        && (
            text.Contains("bootstrap_expect", StringComparison.Ordinal)
            || text.Contains("consul agent", StringComparison.Ordinal)
            || text.Contains("hashicorp/consul:", StringComparison.Ordinal)
            || text.Contains("image: consul", StringComparison.Ordinal)
        );

    private void ReportSkipped(SourceText source, string reason, string help) =>
        _findings.Add(ImportRules.NotCarriedOver, new SourceSpan(source, 1, 1, 1), reason, help);

    /// <summary>Reads an Ansible inventory if it is about Consul.</summary>
    private void AddInventory(SourceText source)
    {
        if (!_variables.Prepend(source).Any(f => f.Text.Contains("consul", StringComparison.OrdinalIgnoreCase)))
            return;
        if (AnsibleInventory.Read(source, _variables, _findings) is not { } hosts)
            return;
        _used.UnionWith(hosts.SelectMany(h => h.Variables.Entries).Select(v => v.KeySpan.Path));
        // Two inventories can contain the same host.
        var known = _ansibleAgents.Select(d => (d.Launch.Name, d.Launch.Address)).ToHashSet();
        _ansibleAgents.AddRange(
            new ConsulRole(_findings, _roleInstallsServers)
                .Agents(hosts)
                .Where(a => !known.Contains((a.Launch.Name, a.Launch.Address)))
        );
    }
}
