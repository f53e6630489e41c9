using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Compares what each imported agent runs with today with the files that a build writes for it. Old and new files go
/// through the same reader, so only the answer of a running agent can show a mistake of that reader.
/// </summary>
public sealed class ImportVerification
{
    private readonly List<(string Host, string Reason)> _gaps = [];
    private readonly List<(string Host, string Change)> _expected = [];
    private readonly List<(string Host, string Reason)> _unasked = [];
    private readonly List<ImportDifference> _found = [];

    private readonly IReadOnlySet<string> _secrets;
    private readonly ILookup<(string Datacenter, string Name), string> _addresses;

    private ImportVerification(ImportResult import, Topology topology)
    {
        _secrets = import.Secrets;
        _addresses = topology.Agents.ToLookup(a => (a.Datacenter, a.Name), a => a.Address);
    }

    /// <summary>
    /// The settings that differ, in the order of datacenters and hosts. Hosts with the same difference share one.
    /// </summary>
    public ImmutableArray<ImportDifference> Differences { get; private init; } = [];

    /// <summary>What couldn't be compared, and why. Each starts with the names of hosts or files.</summary>
    public ImmutableArray<string> Gaps { get; private init; } = [];

    /// <summary>How every takeover changes units. Each starts with the names of hosts.</summary>
    public ImmutableArray<string> Expected { get; private init; } = [];

    /// <summary>Why agents didn't answer, whose files haven't changed since they started.</summary>
    public ImmutableArray<string> Unasked { get; private init; } = [];

    /// <summary>Compares each imported agent's original settings with those that the topology would give it.</summary>
    /// <param name="answers">Of the running agents to <c>/v1/agent/self</c>. Empty for copied files.</param>
    public static ImportVerification Run(
        ImportResult import,
        Topology topology,
        IReadOnlyDictionary<ImportedHost, Observation<JsonNode>> answers
    )
    {
        var verification = new ImportVerification(import, topology);
        var old = import.Agents.ToDictionary(h => (h.Datacenter, h.Name));
        var agents = topology.Agents.ToDictionary(a => a.BundlePath, StringComparer.Ordinal);
        var bundle = BundleBuilder.Build(topology);
        for (var part = 0; part < bundle.Parts; part++)
        {
            var files = bundle.Part(part);
            // Only the parts of hosts have this file.
            var conf = files.FirstOrDefault(f => f.Path.EndsWith("/install.conf", StringComparison.Ordinal));
            if (conf is null)
                continue;
            if (!agents.Remove(conf.Path[..^"/install.conf".Length], out var agent))
                continue;
            if (!old.Remove((agent.Datacenter, agent.Name), out var host))
            {
                verification.Add(agent, "", null, ScalarValue.From(agent.Role.Name));
                continue;
            }

            verification.Compare(host, agent, files);
            if (answers.TryGetValue(host, out var answer))
                verification.CompareRunning(host, agent, answer);
        }

        foreach (var agent in agents.Values)
            if (old.Remove((agent.Datacenter, agent.Name)))
                verification._gaps.Add((agent.Name, "A build writes no files, because of `managed: false`."));
            else
                verification.Add(agent, "", null, ScalarValue.From(agent.Role.Name));
        foreach (var host in old.Values)
            verification._found.Add(
                new(host.Datacenter, [host.Name], "", ScalarValue.From(host.IsServer ? "server" : "client"), null)
            );
        return new ImportVerification(import, topology)
        {
            Differences = verification.Grouped(),
            Gaps = [.. verification.DescribeGaps(import)],
            Unasked = [.. Describe(verification._unasked)],
            Expected = [.. Describe(verification._expected)],
        };
    }

    private static IEnumerable<string> Describe(List<(string Host, string Text)> lines) =>
        from line in lines
        group line.Host by line.Text into hosts
        select $"{HostNames.Short(hosts.Distinct().Order(NaturalOrder.Instance))}: {hosts.Key}";

    private IEnumerable<string> DescribeGaps(ImportResult import)
    {
        foreach (var gap in Describe(_gaps))
            yield return gap;
        // A file with a to-do is a gap even if the user has deleted the to-do, because import still can't read it.
        var notes = import.Notes.Where(note => note.Finding.Span.Exists && ShowsGap(note.Finding));
        foreach (var file in notes.SelectMany(note => note.OtherFiles.Prepend(note.Finding.Span.Path)).Distinct())
            yield return $"{file}: Import skipped or guessed some settings. Compare them by hand.";

        // The comparison itself shows what a unit has lost.
        static bool ShowsGap(Finding finding) =>
            (ImportRules.IsTodo(finding.Rule) && finding.Rule != ImportRules.LeftOut)
            || finding.Rule == ImportRules.DevAgent
            || finding.Severity == Severity.Error;
    }

    private void Add(Agent agent, string key, Value? before, Value? after) =>
        _found.Add(new(agent.Datacenter, [agent.Name], key, Masked(before, key), after));

    private void CompareRunning(ImportedHost host, Agent agent, Observation<JsonNode> answer)
    {
        if (answer.Value is null || RunningAgent.Compare(answer.Value, agent) is not { } differences)
        {
            var problem = answer.Problem ?? "Its answer has an unknown form.";
            if (host.Found.Facts.Text("edited") is { } path)
                _gaps.Add((agent.Name, $"{path} has changed since the agent started, which can't be asked. {problem}"));
            else
                _unasked.Add((agent.Name, problem));
            return;
        }

        var inFiles = _found.Where(d => d.Datacenter == agent.Datacenter && d.Hosts[0] == agent.Name).ToList();
        foreach (var difference in differences.ExceptBy(inFiles.Select(d => d.Key), d => d.Key))
            _found.Add(difference with { Before = Masked(difference.Before, difference.Key) });
    }

    /// <summary>Hides the secrets in an old value, because differences are printed.</summary>
    private Value? Masked(Value? value, string key) =>
        value switch
        {
            SecretValue => ScalarValue.From("(secret)"),
            MapValue map => map.Select(e => Masked(e.Value, e.Key) ?? e.Value),
            ListValue list => new ListValue([.. list.Items.Select(i => Masked(i, key) ?? i)]),
            ScalarValue scalar
                when SecretNames.IsOption(key[(key.LastIndexOf('.') + 1)..])
                    || SecretSearch.MayContain(scalar.Text)
                    || _secrets.Any(s => scalar.Text.Contains(s, StringComparison.Ordinal)) => ScalarValue.From(
                "(secret)"
            ),
            ScalarValue scalar when TemplateText.FirstIn(scalar.Text) is { } found && !TemplateText.IsName(found) =>
                ScalarValue.From("(expression)"),
            null or ScalarValue or PendingMerge => value,
        };

    private void Compare(ImportedHost host, Agent agent, IReadOnlyList<BundleFile> files)
    {
        var unit = files.FirstOrDefault(f =>
            f.Path.EndsWith($"/{agent.Install.Unit}.service", StringComparison.Ordinal)
            || f.Text.Contains("[program:", StringComparison.Ordinal)
        );
        var before = UnitDirectives.Read(host.Found.Launch?.Directives ?? []);
        var after = UnitDirectives.Read(unit?.Text ?? "");
        CompareConfigs(host.Found with { GivenVersion = agent.Version }, ReadBuilt(agent, files, after), agent);
        var facts = host.Found.Facts;
        if (host.Found.Launch?.Name is not null)
            CompareUnits(before, after, agent);
        var user = before.GetValueOrDefault("User") ?? before.GetValueOrDefault("user", "root");
        if (host.Found.Launch?.Name is not null || host.Found.IsRunning)
            CompareText("consul.user", facts.Text("user") ?? user, agent.Install.User, agent);
        var group = facts.Text("group") ?? before.GetValueOrDefault("Group");
        CompareText("consul.group", group, agent.Install.Group, agent);
        var binary = facts.Text("binary") ?? host.Found.Launch?.Command.Binary;
        if (binary is not null && binary.StartsWith('/'))
            CompareText("consul.binary", binary, agent.Install.Binary, agent);
        CompareText("consul.unit", facts.Text("unit") ?? host.Found.Launch?.Name, agent.Install.Unit, agent);
        CompareText("address", facts.Map("members").Text(agent.NodeName), agent.Address, agent);
        CompareText("consul.version", host.Consul.Text("version"), agent.Version.ToString(), agent);
    }

    private void CompareConfigs(FoundAgent old, FoundAgent built, Agent agent)
    {
        var before = Normalize(WithAddresses(old.Config, agent));
        var after = Normalize(built.Config);
        Compare("agent.", "", before.Without("services"), after.Without("services"), agent);
        var oldServices = ServicesOf(before);
        var newServices = ServicesOf(after);
        foreach (var id in oldServices.Entries.Concat(newServices.Entries).Select(e => e.Key).Distinct())
            if (oldServices[id] is MapValue previous && newServices[id] is MapValue becomes)
                Compare($"services.{id}.", "service.", previous, becomes, agent);
            else
                Add(agent, "services." + id, oldServices[id], newServices[id]);

        MapValue Normalize(MapValue config) =>
            ServiceDefinitions.PinSidecarPorts(OldNames.RenameUiKeys(config, agent.Version));

        static MapValue ServicesOf(MapValue config) =>
            config["services"] is ListValue list
                ? ServiceDefinitions.ById(list, new FindingBag()).Select(service => JoinChecks(service.Value))
                : MapValue.Empty;

        // Consul appends `check` to `checks`, also in a sidecar (agent/config/builder.go).
        static Value JoinChecks(Value value) =>
            value is MapValue map
                ? ConfigMerge.CollectDefinitions(RemoveDefault(map), "check", "checks")
                    .Select(e => e.Key is "connect" or "sidecar_service" ? JoinChecks(e.Value) : e.Value)
                : value;

        static MapValue RemoveDefault(MapValue service) =>
            service.Flag("enable_tag_override") is false ? service.Without("enable_tag_override") : service;
    }

    /// <param name="before">Null if it isn't known.</param>
    private void CompareText(string key, string? before, string after, Agent agent)
    {
        if (before is not null && before != after)
            Add(agent, key, ScalarValue.From(before), ScalarValue.From(after));
    }

    /// <summary>Compares the unit's <c>[Service]</c>, or the options of the program.</summary>
    private void CompareUnits(Dictionary<string, string> before, Dictionary<string, string> after, Agent agent)
    {
        var (old, block) = before.ContainsKey("command")
            ? ("supervisor", "supervisor.")
            : ("systemd", "systemd.Service.");
        CompareText("consul.service_manager", old, agent.Install.ServiceManager.ToWord(), agent);
        string[] others = ["ExecStart", "Environment", "Group", "User", "command", "environment", "user"];
        var directives = before.Keys.Union(old == agent.Install.ServiceManager.ToWord() ? after.Keys : []);
        var runtime = after.GetValueOrDefault("RuntimeDirectory", "").Split().Select(name => "/run/" + name).ToList();
        foreach (var key in directives.Except(others))
        {
            var previous = before.GetValueOrDefault(key);
            var becomes = after.GetValueOrDefault(key);
            if (MeanTheSame(previous, becomes))
                continue;
            // The new unit's RuntimeDirectory replaces commands that only created that directory.
            var isReplaced = previous is null
                ? key is "RuntimeDirectory" or "RuntimeDirectoryMode" or "SyslogIdentifier"
                : becomes is null && previous.Split('\n').All(command => UnitReader.OnlyPrepares(command, runtime));
            // Any argument of another program can be a password.
            if (key.StartsWith("Exec", StringComparison.Ordinal) && previous?.Split() is [var program, _, ..])
                previous = program + " ...";
            if (isReplaced || LaunchSettings.IsSetByConsulGen(key, previous is not null))
                _expected.Add((agent.Name, $"{key} {previous ?? "(not set)"} -> {becomes ?? "(not set)"}"));
            else
                Add(agent, block + key, ValueOf(previous), ValueOf(becomes));
        }

        var inCommand = before.GetValueOrDefault("ExecStart", "").Split(' ', '$', '{', '}', '"', '\'');
        CompareEnvironment(ReadEnvironment(before), inCommand, after, agent);

        // A time without a unit is in seconds, and systemd has several words for yes and no.
        static bool MeanTheSame(string? previous, string? next) =>
            (previous, next) switch
            {
                ("true" or "on", "yes") or ("false" or "off", "no") => true,
                _ => previous == next || previous + "s" == next,
            };

        static ScalarValue? ValueOf(string? text) => text is null ? null : ScalarValue.From(text.Replace('\n', ' '));
    }

    /// <summary>Hides the values, because any variable can be a secret.</summary>
    private void CompareEnvironment(
        IEnumerable<string> assignments,
        IEnumerable<string> ignoredNames,
        Dictionary<string, string> after,
        Agent agent
    )
    {
        var previous = assignments.Where(a => a.Contains('=', StringComparison.Ordinal)).ToLookup(a => a.Split('=')[0]);
        var becomes = ReadEnvironment(after).ToLookup(a => a.Split('=')[0]);
        foreach (var name in previous.Select(v => v.Key).Except(ignoredNames))
        {
            var value = becomes[name].LastOrDefault();
            if (value == previous[name].Last())
                continue;
            var shown = value is null ? null : ScalarValue.From("(another value)");
            Add(agent, "environment." + name, ScalarValue.From("(hidden)"), shown);
        }
    }

    private static ImmutableArray<string> ReadEnvironment(Dictionary<string, string> unit) =>
        unit.TryGetValue("environment", out var option)
            ? [.. SupervisorWords.SplitEnvironment(option).Select(variable => $"{variable.Name}={variable.Value}")]
            : UnitReader.SplitWords(unit.GetValueOrDefault("Environment", ""));

    /// <summary>
    /// Replaces host names in the old <c>retry_join</c> with addresses, which is what a build writes.
    /// </summary>
    private MapValue WithAddresses(MapValue config, Agent agent)
    {
        return config.Select(entry => entry.Key == "retry_join" ? ResolveList(entry.Value) : entry.Value);

        Value ResolveList(Value value) =>
            value is ListValue list ? new ListValue([.. list.Items.Select(ResolveName)]) : value;

        Value ResolveName(Value name) =>
            _addresses[(agent.Datacenter, $"{name}")].FirstOrDefault() is { } address ? address : name;
    }

    private static FoundAgent ReadBuilt(Agent agent, IReadOnlyList<BundleFile> files, Dictionary<string, string> unit)
    {
        var ignored = new FindingBag();
        var configs = files
            .Where(f =>
                f.Path.EndsWith("/secrets.json", StringComparison.Ordinal)
                || ImportPath.ParentOf(f.Path).EndsWith("rootfs" + agent.Install.ConfigDir, StringComparison.Ordinal)
            )
            .Where(f => AgentCommand.IsConfigFile(f.Path))
            .OrderBy(f => Path.GetFileName(f.Path), StringComparer.Ordinal)
            .Select(f => ConfigFile.ReadKnown(new SourceText(f.Path, f.Text), ignored));
        var words = unit.TryGetValue("ExecStart", out var line)
            ? SystemdWords.Expand(UnitReader.SplitWords(line), [])
            : SupervisorWords.Split(SupervisorWords.Expand(unit.GetValueOrDefault("command", ""), "") ?? "") ?? [];
        var command = AgentCommand.Find(words, agent.Span, ignored);
        return new FoundAgent(default, agent.Name, [.. configs.OfType<ConfigFile>()])
        {
            Launch = command is null ? null : new Launch(agent.Span, null, command),
            GivenVersion = agent.Version,
        };
    }

    /// <param name="name">Before the keys, as an inventory has them.</param>
    /// <param name="path">The same, as Consul's table has them.</param>
    private void Compare(string name, string path, MapValue before, MapValue after, Agent agent)
    {
        foreach (var key in before.Entries.Concat(after.Entries).Select(e => e.Key).Distinct(StringComparer.Ordinal))
        {
            var previous = before[key];
            var becomes = after[key];
            if (IsSame(path + key, previous, becomes, agent) || (path == "check." && IsDefaultOfCheck(key)))
                continue;
            if (previous is MapValue a && becomes is MapValue b)
                Compare($"{name}{key}.", $"{path}{key}.", a, b, agent);
            else if (key == "checks" && Pair(previous, becomes) is [_, ..] checks)
                foreach (var (index, (old, next)) in checks.Index())
                    Compare($"{name}{key}[{index}].", "check.", old, next, agent);
            else
                Add(agent, name + key, previous, becomes);
        }

        // Source: agent/checks/check.go. A check with `args` waits longer.
        bool IsDefaultOfCheck(string key) =>
            (before[key] is null || after[key] is null)
            && (key, before.Text(key) ?? after.Text(key)) is ("method", "GET") or ("timeout", "10s")
            && (after["http"] ?? after["tcp"] ?? after["grpc"]) is not null;

        // Empty if the lists have different lengths.
        static List<(MapValue, MapValue)> Pair(Value? old, Value? next) =>
            old is ListValue a && next is ListValue b && a.Items.Length == b.Items.Length
                ? [.. a.ListItems<MapValue>().Zip(b.ListItems<MapValue>())]
                : [];
    }

    private static bool IsSame(string path, Value? before, Value? after, Agent agent)
    {
        // The bundle has only a mark for a secret, so any old value counts as the same.
        if (before is not null && after is ScalarValue scalar && BundledHost.IsSecretMark(scalar.Text))
            return true;
        if (SettingComparison.IsSame(path, before, after, agent))
            return true;
        if (before is ListValue oldList && after is ListValue newList)
            return oldList.Items.Length == newList.Items.Length
                && oldList.Items.Zip(newList.Items).All(pair => IsSame(path, pair.First, pair.Second, agent));
        if (before is MapValue { IsEmpty: false } old && after is MapValue next)
            return old.Entries.Length == next.Entries.Length
                && old.Entries.All(e => next[e.Key] is { } other && IsSame($"{path}.{e.Key}", e.Value, other, agent));
        return false;
    }

    private ImmutableArray<ImportDifference> Grouped() =>
        [
            .. _found
                .GroupBy(f => (f.Datacenter, f.Key, f.IsRunning, Text(f.Before), Text(f.After)))
                .Select(g => g.First() with { Hosts = [.. g.SelectMany(f => f.Hosts).Order(NaturalOrder.Instance)] })
                .OrderBy(d => d.Datacenter, StringComparer.Ordinal)
                .ThenBy(d => d.Hosts[0], NaturalOrder.Instance)
                .ThenBy(d => d.Key, StringComparer.Ordinal),
        ];

    private static string Text(Value? value) =>
        value is null ? "" : JsonWriter.Write(MapValue.Derived(("value", value)));
}

/// <summary>A setting that differs between the files and the inventory.</summary>
/// <param name="Hosts">All hosts with this difference, in natural order.</param>
/// <param name="Key">Such as <c>agent.ports.http</c>. Empty for the host itself.</param>
/// <param name="Before">The value in the files. Null if it isn't set.</param>
/// <param name="After">The value in the inventory.</param>
/// <param name="IsRunning">Whether <paramref name="Before"/> is the value of the running agent instead.</param>
public sealed record ImportDifference(
    string Datacenter,
    ImmutableArray<string> Hosts,
    string Key,
    Value? Before,
    Value? After,
    bool IsRunning = false
);
