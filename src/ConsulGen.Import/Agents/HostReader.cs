using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Creates hosts from agents. Each gets a name, a datacenter and an address, and its secrets become references.
/// </summary>
internal sealed class HostReader(FindingBag findings)
{
    private const string AddressHelp = "Set `address` to the one in `consul members`.";

    private static readonly ImmutableHashSet<string> GeneralWords =
    [
        "agent",
        "ansible",
        "bootstrap",
        "client",
        "common",
        "config",
        "consul",
        "default",
        "docker",
        "main",
        "master",
        "node",
        "nomad",
        "server",
        "templates",
        "vault",
        "worker",
    ];

    /// <summary>How often each name was used.</summary>
    private readonly Dictionary<(string Datacenter, string Name), int> _names = [];

    /// <summary>Indexes of the hosts that were read.</summary>
    private readonly Dictionary<(string Datacenter, string? NodeName), int> _firstWithNodeName = [];

    /// <summary>Notes that many hosts can share. The names of the hosts follow the message.</summary>
    private readonly List<(string Rule, string Message, string Help, string Host)> _hostNotes = [];

    private bool _hasSeveralAgents;

    public SecretReferences Secrets { get; } = new(findings);

    /// <summary>The notes about values that a template or a shell should have filled in.</summary>
    public FindingBag Unresolved { get; } = FindingBag.ForAgentFiles();

    public ImmutableArray<ImportedHost> Read(ImmutableArray<FoundAgent> agents)
    {
        _hasSeveralAgents = agents.Length > 1;
        var configs = ParallelWork.Select(agents, agent => agent.Config);
        foreach (var config in configs)
            Secrets.Collect(config, "");
        var hosts = new List<ImportedHost>();
        for (var i = 0; i < agents.Length; i++)
        {
            var config = Secrets.ReplaceIn(configs[i], "");
            // Remove what looks like an unfilled template, unless the agent is running. A running agent has read each
            // value as it is.
            if (!agents[i].IsRunning)
                config = UnresolvedValues.Remove(config, Unresolved);
            // Files from a bundle already have the order of services that a new bundle has.
            if (agents[i].Host is null)
                config = ServiceDefinitions.PinSidecarPorts(config);
            if (Read(agents[i], config, hosts) is not { } host)
                continue;
            _firstWithNodeName.TryAdd((host.Datacenter, host.Agent.Text("node_name")), hosts.Count);
            hosts.Add(host);
        }

        findings.Add(Unresolved);
        ReportMissingServers(hosts);
        CollectedHost.CheckMembers(hosts, findings);
        var result = WithKnownNames([.. hosts]);
        foreach (var note in _hostNotes.GroupBy(n => (n.Rule, n.Message, n.Help), n => n.Host))
        {
            var names = HostNames.Short(note.Distinct().Order(NaturalOrder.Instance), int.MaxValue);
            findings.Add(note.Key.Rule, SourceSpan.None, $"{note.Key.Message} {names}.", note.Key.Help);
        }

        return result;
    }

    /// <summary>
    /// Reports datacenters with fewer servers than <c>bootstrap_expect</c>. This happens if one file is copied to
    /// several servers.
    /// </summary>
    private void ReportMissingServers(List<ImportedHost> hosts)
    {
        foreach (var servers in hosts.Where(h => h.IsServer).GroupBy(h => h.Datacenter, StringComparer.Ordinal))
        {
            var expected = servers.Max(s => s.Agent.Number("bootstrap_expect") ?? 0);
            if (expected > servers.Count())
                findings.Add(
                    ImportRules.Todo,
                    servers.First().Span,
                    $"{servers.Key} expects {Quantity.Format(expected, "server")}, but the files describe only "
                        + $"{servers.Count()}.",
                    "Add the other servers below `servers`."
                );
        }
    }

    /// <summary>
    /// Resolves hosts that others join by name, and removes assumed addresses that belong to another datacenter.
    /// </summary>
    private ImmutableArray<ImportedHost> WithKnownNames(ImmutableArray<ImportedHost> hosts)
    {
        var shared = hosts
            .Where(h => h.Address == h.Name)
            .GroupBy(h => h.Name, StringComparer.Ordinal)
            .Where(g => g.Select(h => h.Datacenter).Distinct(StringComparer.Ordinal).Skip(1).Any())
            .Select(g => g.Key)
            .ToHashSet(StringComparer.Ordinal);
        hosts =
        [
            .. hosts.Select(h =>
                h.Address == h.Name && shared.Contains(h.Name) ? h with { Address = $"{h.Datacenter}-{h.Name}" } : h
            ),
        ];
        hosts = SeparateAgents(SeparateAgents(hosts, "unit", "consul-"), "config_dir", "/etc/consul-");
        var addresses = hosts
            .Where(h => Core.Consul.Address.IsIP(h.Address))
            .ToLookup(h => (h.Datacenter, h.Name), h => h.Address);
        return [.. hosts.Select(ResolveJoinList)];

        ImportedHost ResolveJoinList(ImportedHost host)
        {
            if (host.Agent["retry_join"] is not ListValue joins)
                return host;
            var resolved = joins.With([.. joins.Items.Select(entry => ResolveName(entry, host.Datacenter))]);
            return host with { Agent = Merge.Maps(host.Agent, MapValue.Derived(("retry_join", resolved))) };
        }

        Value ResolveName(Value entry, string datacenter)
        {
            if (entry is not ScalarValue name || addresses[(datacenter, name.Text)].FirstOrDefault() is not { } address)
                return entry;
            return new ScalarValue(ScalarKind.String, address) { Origin = name.Origin };
        }
    }

    /// <summary>Agents on the same machine need their own units and directories.</summary>
    /// <param name="key">A key of the inventory's <c>consul</c> block.</param>
    /// <param name="prefix">The new value is this text and the host's name.</param>
    private ImmutableArray<ImportedHost> SeparateAgents(ImmutableArray<ImportedHost> hosts, string key, string prefix)
    {
        var sharing = hosts.ToLookup(h => (h.Address, h.Consul.Text(key)));
        return [.. hosts.Select(h => IsSharing(h) ? Separate(h) : h)];

        bool IsSharing(ImportedHost host) => sharing[(host.Address, host.Consul.Text(key))].Any(o => IsBeside(host, o));

        // Whether two hosts with the same address are on one machine. In different datacenters, the same private
        // address means that only if their ports differ.
        static bool IsBeside(ImportedHost host, ImportedHost other) =>
            host.Datacenter == other.Datacenter
                ? host.Name != other.Name
                : !Core.Consul.Address.IsPrivate(host.Address)
                    || !ValueComparison.AreEqual(host.Agent["ports"], other.Agent["ports"]);

        ImportedHost Separate(ImportedHost host)
        {
            NoteAssumption(
                host.Name,
                $"Agents on one machine can't share `consul.{key}`. The inventory has a new one for",
                "The first deployment replaces the old unit. Its files stay where they are."
            );
            var own = MapValue.Derived((key, ScalarValue.From(prefix + host.Name)));
            return host with { Consul = Merge.Maps(host.Consul, own) };
        }
    }

    private void NoteAssumption(string host, string message, string help) =>
        _hostNotes.Add((ImportRules.Assumed, message, help, host));

    private void ReportUnknown(string host, string what, string help) =>
        _hostNotes.Add((ImportRules.Todo, $"The imported files don't show the {what} of", help, host));

    /// <returns>Null if the same agent is in two places, such as a file and the template that it came from.</returns>
    private ImportedHost? Read(FoundAgent agent, MapValue config, List<ImportedHost> known)
    {
        var span = new SourceSpan(agent.Main, 1, 1, 1);
        var isServer = config.Flag("server") is true;
        var datacenter = DatacenterOf(config);
        var at = agent.Facts.IsEmpty && config.Text("node_name") is { Length: > 0 } own
            ? _firstWithNodeName.GetValueOrDefault((datacenter, own), -1)
            : -1;
        if (at >= 0 && ValueComparison.AreEqual(known[at].Agent, config.Without("services")))
        {
            var earlier = known[at];
            var withAllFiles = earlier.Found with { Files = [.. earlier.Found.Files, .. agent.Files] };
            known[at] = earlier with { Found = withAllFiles };
            findings.Add(ImportRules.OtherFile, span, $"This file duplicates the settings of {earlier.Name}.");
            return null;
        }

        var name = NameOf(agent, config, datacenter, span);
        if (config["data_dir"] is null)
            ReportUnknown(name, "data directory", "Set `agent.data_dir`, or the agent starts without its data.");
        // Consul needs a data directory, so some files or flags are missing. Those could make the agent a server.
        if (config["data_dir"] is null && config["server"] is null)
            ReportUnknown(name, "role", "The inventory has a client. If the host is a server, move it to `servers`.");
        foreach (var (secret, kind, source) in agent.Host?.Sources ?? [])
            Secrets.AddSource(secret, kind, source, name);
        var services = config["services"] is ListValue list ? ServiceDefinitions.ById(list, findings) : MapValue.Empty;
        var host = new ImportedHost(name, datacenter, isServer, AddressOf(agent, config, name), span)
        {
            Found = agent,
            WanAddress = config.Text("advertise_addr_wan") is { } wan && Address.IsIP(wan) ? wan : null,
            NodeId = config["node_id"] as ScalarValue,
            Agent = config.Without("services"),
            Services = services,
            Consul = InstallOf(agent, config),
            Tls = agent.Host is null ? Assumptions.KeepCertificates(config) : MapValue.Empty,
            Systemd = agent.Launch?.Systemd ?? MapValue.Empty,
            Environment = agent.Launch?.Environment ?? MapValue.Empty,
            Supervisor = agent.Launch?.Supervisor ?? MapValue.Empty,
        };
        ReportAssumptions(host);
        return StopSignal.Keep(host, findings);
    }

    private void ReportAssumptions(ImportedHost host)
    {
        var agent = host.Found;
        var name = host.Name;
        var span = host.Span;
        if (agent.Launch?.Command.IsDev is true)
            findings.Add(
                ImportRules.Assumed,
                agent.Launch.Span,
                $"{name} runs with `-dev`, so it loses its data when it stops. In the inventory, it keeps its data.",
                "If you need it only for tests, don't import it."
            );
        var kept = host.Consul.Text("config_dir") ?? ConsulInstall.Default.ConfigDir;
        foreach (var path in agent.Launch?.Command.Paths ?? [])
            if (NamePatterns.IsAbsolutePath(path) && path != kept && !IsFile(agent, path))
                _hostNotes.Add(
                    (
                        ImportRules.Todo,
                        $"Files that applications write to {path.Truncate()} stop working after the takeover, because "
                            + $"the new unit reads only {kept.Truncate()}. This affects",
                        "Let the applications register through the API, or manage their services in the inventory.",
                        name
                    )
                );
        ReportRemainingSecrets(host, kept);
        ReportMixedNames(host);
        ReportUnknownBinary(host);
        // Without a unit or collected facts, nothing shows which user runs the agent.
        if (!host.IsWindows && agent.Launch?.Name is null && agent.Facts.IsEmpty)
            NoteAssumption(
                name,
                "The inventory assumes systemd and the user consul, because import found no unit for",
                "Read the hosts with `consulgen import --hosts`, or check the settings below `consul`."
            );
        if (host.IsWindows)
            findings.Add(
                ImportRules.SetHere,
                span,
                $"{name} runs Windows. The inventory contains it with `managed: false`, so ConsulGen writes no files "
                    + "for it.",
                null
            );
    }

    /// <summary>
    /// Notes files with secrets that stay on the host. A takeover archives only the files of the directory that the new
    /// unit reads.
    /// </summary>
    private void ReportRemainingSecrets(ImportedHost host, string configDirectory)
    {
        foreach (var file in host.Found.Files)
        {
            var directory = ImportPath.FromPath(file.DirectoryPath).OnHost;
            if (directory is null || directory == configDirectory)
                continue;
            if (file.Config.Texts().Any(Secrets.Texts.Contains))
                NoteAssumption(
                    host.Name,
                    $"After the takeover, {directory}/{Path.GetFileName(file.Path)} stays with its secrets on",
                    "Delete it when you are sure that you won't undo the takeover."
                );
        }
    }

    /// <summary>A command such as <c>consul agent</c> finds its binary in a search path, which no file shows.</summary>
    private void ReportUnknownBinary(ImportedHost host)
    {
        var binary = host.Found.Facts.Text("binary") ?? host.Found.Launch?.Command.Binary ?? "";
        if (host.IsWindows || host.Found.Host is not null || NamePatterns.IsAbsolutePath(binary))
            return;
        const string Help = "Set `consul.binary` to the path that `command -v consul` prints there.";
        if (host.Found.Launch?.Name is not null)
            ReportUnknown(host.Name, "path of the Consul binary", Help);
        else
            NoteAssumption(host.Name, $"The inventory assumes the binary {ConsulInstall.Default.Binary} for", Help);
    }

    private void ReportMixedNames(ImportedHost host)
    {
        var since = Feature.OldNamesTranslatedPerFile.Since.General;
        var mixed = host.Found.Version is null ? OldNames.FindMixed(host.Found.Sources) : [];
        foreach (var key in mixed.Where(key => key.Deprecated < since))
            _hostNotes.Add(
                (
                    ImportRules.Todo,
                    $"The inventory merges `{key.Path}` with newer keys of other files as Consul {since} and later do, "
                        + "for",
                    "If yours is older, set `consul.version`, and see the differences with --verify.",
                    host.Name
                )
            );
    }

    private MapValue InstallOf(FoundAgent agent, MapValue config)
    {
        var install = new List<(string, Value)>();
        var directory = FindConfigDirectory(agent, config);
        if (directory is not null && directory != ConsulInstall.Default.ConfigDir)
            install.Add(("config_dir", ScalarValue.From(directory)));
        if (agent.Host is null)
            install.Add(("install", ScalarValue.From(InstallMethod.External.ToWord())));
        if (agent.Host is null && agent.Launch?.Name is null)
            install.Add(("sandbox", ScalarValue.From(false)));
        if (!agent.Files.IsEmpty && agent.Files.All(f => f.Path.EndsWith(".json", StringComparison.OrdinalIgnoreCase)))
            install.Add(("config_format", ScalarValue.From("json")));
        if (agent.Version is { } version)
            install.Add(("version", ScalarValue.From(version.ToString())));
        var binary = agent.Facts.Text("binary") ?? agent.Launch?.Command.Binary ?? "";
        if (binary != ConsulInstall.Default.Binary && NamePatterns.IsAbsolutePath(binary))
            install.Add(("binary", ScalarValue.From(binary)));
        var ofUnit = agent.Launch?.Consul ?? MapValue.Empty;
        // The user of the running process overrides that of the unit, because a start script can change it.
        if (agent.Facts.Text("user") is { } user)
        {
            var owner = LaunchSettings.ReadOwner(user, agent.Facts.Text("group"), agent.Facts["user"]!.Span, findings);
            ofUnit = Merge.Maps(ofUnit.Without("user", "group"), owner);
        }

        return Merge.Maps(MapValue.Derived(install), ofUnit);
    }

    /// <summary>
    /// Chooses the inventory's <c>config_dir</c>, or null. A takeover moves the other files out of this directory, so
    /// it must be the agent's own.
    /// </summary>
    private static string? FindConfigDirectory(FoundAgent agent, MapValue config)
    {
        var paths = agent.Launch?.Command.Paths ?? [];
        string[] candidates =
        [
            .. paths.Where(path => !IsFile(agent, path)),
            .. paths.Where(path => IsFile(agent, path)).Select(ImportPath.ParentOf),
            agent.Location.OnHost ?? "",
        ];
        var dataDirectory = config.Text("data_dir")?.TrimEnd('/');
        return candidates
            .Where(directory => NamePatterns.IsAbsolutePath(directory) && directory != dataDirectory)
            .FirstOrDefault(directory => StandardDirectories.OwnerOf(directory) == DirectoryOwner.Program);
    }

    /// <summary>Tells whether a path of the agent's command is a file, and not a directory.</summary>
    private static bool IsFile(FoundAgent agent, string path) =>
        AgentCommand.IsConfigFile(path) || agent.Files.Any(f => f.Path.EndsWith(path, StringComparison.Ordinal));

    private string DatacenterOf(MapValue config)
    {
        if (config["datacenter"] is not ScalarValue { Text.Length: > 0 } written)
            return "dc1";
        // Consul converts the name to lower case.
        var name = written.Text.ToLowerInvariant();
        if (NamePatterns.IsDatacenter(name))
            return name;
        findings.Add(
            ImportRules.Todo,
            written.Span,
            $"\"{TruncatedText.Truncate(name)}\" isn't a valid datacenter name. The inventory has dc1.",
            "Correct the name of the datacenter."
        );
        return "dc1";
    }

    private string NameOf(FoundAgent agent, MapValue config, string datacenter, SourceSpan span)
    {
        if (config.Text("node_name") is { } own && NamePatterns.IsNode(own))
            return ReserveUniqueName(datacenter, own, span);
        var unit = agent.Launch?.Name is "consul" ? null : agent.Launch?.Name;
        var found = new[] { agent.Name, unit }.FirstOrDefault(n => n is not null && NamePatterns.IsNode(n));
        var name = ReserveUniqueName(datacenter, found ?? (config.Flag("server") is true ? "server" : "client"), span);
        if (!agent.Facts.IsEmpty)
            return name; // It keeps its `node_name`.
        const string help = "Use the name in `consul members`. Another name makes a host a new member of the cluster.";
        // One directory per host usually has the agent's name. Files and units often don't.
        var isDirectoryPerHost = found == agent.Location.Name && _hasSeveralAgents;
        if (found is not null && isDirectoryPerHost && !IsGeneral(found))
            NoteAssumption(name, "No file sets `node_name`, so the inventory assumes", help);
        else
            ReportUnknown(name, "real name", help);
        return name;
    }

    /// <summary>Such as <c>consul-server</c>: the name of a file, unit or directory that many hosts have.</summary>
    private static bool IsGeneral(string name) =>
        name.ToLowerInvariant().Split('-', '_', '.').All(GeneralWords.Contains);

    private string ReserveUniqueName(string datacenter, string name, SourceSpan span)
    {
        var key = (datacenter, name.ToLowerInvariant());
        var unique = name;
        var count = _names.GetValueOrDefault(key) + 1;
        for (; count > 1 && _names.ContainsKey((datacenter, unique.ToLowerInvariant())); count++)
            unique = $"{name}-{count}";
        _names[key] = Math.Max(1, count - 1);
        _names.TryAdd((datacenter, unique.ToLowerInvariant()), 1);
        if (unique != name)
            findings.Add(
                ImportRules.Todo,
                span,
                $"Another agent in {datacenter} is called {TruncatedText.Truncate(name)} too. This one is "
                    + $"{TruncatedText.Truncate(unique)} in the inventory.",
                "Name the hosts as `hostname` prints it, or remove one of them."
            );
        return unique;
    }

    /// <summary>The address for others: the advertised one, or the one that the agent is bound to.</summary>
    private string AddressOf(FoundAgent agent, MapValue config, string name)
    {
        if (agent.Facts.Map("members").Text(config.Text("node_name") ?? "") is { } known && Address.IsIP(known))
            return known;
        foreach (var key in new[] { "advertise_addr", "bind_addr", "serf_lan" })
            if (config.Text(key) is { } address && Address.IsIP(address) && !Address.IsAny(address))
                return address;
        if (Address.IsIP(name))
            return name;
        if (JoinsOnlyOwnMachine(config))
            return "127.0.0.1";
        ReportUnknown(name, "address", AddressHelp);
        return Address.IsName(name) ? name : "unknown";
    }

    private static bool JoinsOnlyOwnMachine(MapValue config) =>
        config["retry_join"] is ListValue { Items.IsEmpty: false } joins
        && joins.Items.All(j => j is ScalarValue join && join.Text.StartsWith("127.0.0.1:", StringComparison.Ordinal));
}
