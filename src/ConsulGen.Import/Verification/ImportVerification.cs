using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Compares what each imported agent runs with today with the files that a build writes for it. Both are read by
/// <see cref="EffectiveConfig"/>, so that a mistake of the import shows up as a difference.
/// </summary>
public sealed class ImportVerification
{
    private readonly List<(string Host, string Reason)> _gaps = [];
    private readonly List<(string Host, string Change)> _expected = [];
    private readonly List<(string Datacenter, string Host, string Key, Value? Before, Value? After)> _found = [];

    private readonly IReadOnlyCollection<SourceText> _imported;
    private readonly IReadOnlySet<string> _secrets;
    private readonly ILookup<(string Datacenter, string Name), string> _addresses;

    private ImportVerification(ImportResult import, Topology topology)
    {
        _imported = import.Files;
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

    /// <summary>Compares each imported agent's original settings with those that the topology would give it.</summary>
    public static ImportVerification Run(ImportResult import, Topology topology)
    {
        var verification = new ImportVerification(import, topology);
        var old = import.Agents.ToDictionary(h => (h.Datacenter, h.Name));
        var agents = topology.Agents.ToDictionary(a => a.BundlePath, StringComparer.Ordinal);
        var bundle = BundleBuilder.Build(topology);
        for (var part = 0; part < bundle.Parts; part++)
        {
            var files = bundle.Part(part);
            // The parts after the first one are those of hosts.
            if (
                files.FirstOrDefault(f => f.Path.EndsWith("/install.conf", StringComparison.Ordinal)) is not { } conf
                || !agents.Remove(conf.Path[..^"/install.conf".Length], out var agent)
            )
                continue;
            if (!old.Remove((agent.Datacenter, agent.Name), out var host))
            {
                verification.Add(agent, "", null, ScalarValue.From(agent.Role.Name));
                continue;
            }

            verification.Compare(host, agent, files);
        }

        foreach (var agent in agents.Values)
            if (old.Remove((agent.Datacenter, agent.Name)))
                verification._gaps.Add((agent.Name, "A build writes no files, because of `managed: false`."));
            else
                verification.Add(agent, "", null, ScalarValue.From(agent.Role.Name));
        foreach (var host in old.Values)
            verification._found.Add(
                (host.Datacenter, host.Name, "", ScalarValue.From(host.IsServer ? "server" : "client"), null)
            );
        return new ImportVerification(import, topology)
        {
            Differences = verification.Grouped(),
            Gaps = [.. verification.DescribeGaps(import)],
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
        // Deleting a to-do doesn't make its file readable.
        var files = import
            .Notes.Where(n => n.Finding.Span.Exists)
            .Where(n => n.Finding is { Rule: ImportRules.Todo or ImportRules.DevAgent } or { Severity: Severity.Error })
            .SelectMany(n => n.OtherFiles.Prepend(n.Finding.Span.Path));
        foreach (var file in files.Distinct())
            yield return $"{file}: Import skipped or guessed some settings. Compare them by hand.";
    }

    private void Add(Agent agent, string key, Value? before, Value? after) =>
        _found.Add((agent.Datacenter, agent.Name, key, Masked(before, key), after));

    /// <summary>A difference is printed, and the old files contain secrets.</summary>
    private Value? Masked(Value? value, string key) =>
        value switch
        {
            MapValue map => map.Select(e => Masked(e.Value, e.Key) ?? e.Value),
            ListValue list => new ListValue([.. list.Items.Select(i => Masked(i, key) ?? i)]),
            ScalarValue scalar
                when SecretNames.IsOption(key[(key.LastIndexOf('.') + 1)..])
                    || SecretNames.ContainsSecret(scalar.Text)
                    || _secrets.Any(s => scalar.Text.Contains(s, StringComparison.Ordinal)) => ScalarValue.From(
                "(secret)"
            ),
            ScalarValue scalar when TemplateText.FirstIn(scalar.Text) is { } found && !TemplateText.IsName(found) =>
                ScalarValue.From("(expression)"),
            _ => value,
        };

    private void Compare(ImportedHost host, Agent agent, IReadOnlyList<BundleFile> files)
    {
        var before = Old(host);
        var after = New(agent, files);
        Compare("agent.", "", WithAddresses(before.Config, agent), after.Config, agent);
        foreach (
            var id in before
                .Services.Entries.Concat(after.Services.Entries)
                .Select(e => e.Key)
                .Distinct(StringComparer.Ordinal)
        )
            if (before.Services[id] is MapValue was && after.Services[id] is MapValue becomes)
                Compare($"services.{id}.", "service.", was, becomes, agent);
            else
                Add(agent, "services." + id, before.Services[id], after.Services[id]);
        var facts = host.Found.Facts;
        if (host.Found.Launch?.Name is not null)
            CompareUnits(before, after, agent);
        var user = before.Directives.GetValueOrDefault("User") ?? before.Directives.GetValueOrDefault("user", "root");
        if (host.Found.Launch?.Name is not null || host.Found.IsRunning)
            CompareText("consul.user", facts.Text("user") ?? user, agent.Install.User, agent);
        var group = facts.Text("group") ?? before.Directives.GetValueOrDefault("Group");
        CompareText("consul.group", group, agent.Install.Group, agent);
        CompareText("consul.binary", facts.Text("binary") ?? before.Binary, agent.Install.Binary, agent);
        CompareText("consul.unit", facts.Text("unit") ?? host.Found.Launch?.Name, agent.Install.Unit, agent);
        CompareText("address", facts.Map("members").Text(agent.NodeName), agent.Address, agent);
        CompareText("consul.version", host.Consul.Text("version"), agent.Version.ToString(), agent);
    }

    /// <param name="before">Null if it isn't known.</param>
    private void CompareText(string key, string? before, string after, Agent agent)
    {
        if (before is not null && before != after)
            Add(agent, key, ScalarValue.From(before), ScalarValue.From(after));
    }

    /// <summary>Compares the unit's <c>[Service]</c>, or the options of the program.</summary>
    private void CompareUnits(EffectiveConfig before, EffectiveConfig after, Agent agent)
    {
        var (old, block) = before.Directives.ContainsKey("command")
            ? ("supervisor", "supervisor.")
            : ("systemd", "systemd.Service.");
        CompareText("consul.service_manager", old, agent.Install.ServiceManager, agent);
        string[] others = ["ExecStart", "Environment", "Group", "User", "command", "user"];
        var directives = before.Directives.Keys.Union(old == agent.Install.ServiceManager ? after.Directives.Keys : []);
        foreach (var key in directives.Except(others))
        {
            var was = before.Directives.GetValueOrDefault(key);
            var becomes = after.Directives.GetValueOrDefault(key);
            if (was == becomes || was + "s" == becomes)
                continue;
            if ((was is "true" or "on" && becomes == "yes") || (was is "false" or "off" && becomes == "no"))
                continue;
            // Any argument of another program can be a password, and so can any variable.
            if (key.StartsWith("Exec", StringComparison.Ordinal) && was?.Split() is [var program, _, ..])
                was = program + " ...";
            if (key == "environment" && was is not null)
                was = "(hidden)";
            if (UnitReader.IsSetByConsulGen(key, was is not null))
                _expected.Add((agent.Name, $"{key} {was ?? "(not set)"} -> {becomes ?? "(not set)"}"));
            else
                Add(agent, block + key, ValueOf(was), ValueOf(becomes));
        }

        var inCommand = before.StartLine.Split(' ', '$', '{', '}', '"', '\'');
        CompareEnvironment(ReadEnvironment(before), inCommand, after, agent);

        static ScalarValue? ValueOf(string? text) => text is null ? null : ScalarValue.From(text);
    }

    /// <summary>Hides the values, because any variable can be a secret.</summary>
    private void CompareEnvironment(
        IEnumerable<string> assignments,
        IEnumerable<string> ignoredNames,
        EffectiveConfig after,
        Agent agent
    )
    {
        var was = assignments.Where(a => a.Contains('=', StringComparison.Ordinal)).ToLookup(a => a.Split('=')[0]);
        var becomes = ReadEnvironment(after).ToLookup(a => a.Split('=')[0]);
        foreach (var name in was.Select(v => v.Key).Except(ignoredNames))
        {
            var value = becomes[name].LastOrDefault();
            if (value == was[name].Last())
                continue;
            var shown = value is null ? null : ScalarValue.From("(another value)");
            Add(agent, "environment." + name, ScalarValue.From("(hidden)"), shown);
        }
    }

    private static ImmutableArray<string> ReadEnvironment(EffectiveConfig unit) =>
        ShellWords.Split(unit.Directives.GetValueOrDefault("Environment", ""));

    private EffectiveConfig Old(ImportedHost host)
    {
        var files = host.Found.Files.Select(f => f.Source);
        if (host.Found.Host is not null)
            files = files.Concat(_imported.Where(f => f.Path == host.Found.Location.Host + "/secrets.json"));
        var args = CollectedHost.Texts(host.Found.Facts["args"]);
        var fragments = args.Zip(args.Skip(1))
            .Select(a => a.First is "-hcl" or "--hcl" ? a.Second : a.Second.Split("-hcl=", 2).ElementAtOrDefault(1));
        files = files.Concat(fragments.OfType<string>().Select(text => new SourceText("-hcl", text)));
        // Each host can have its own value for a variable.
        var start = host.Found.Launch?.Source.Path ?? "";
        var nearestFirst = _imported.OrderByDescending(f => f.Path.AsSpan().CommonPrefixLength(start));
        var dropIns = (host.Found.Launch?.UnitFiles ?? []).Skip(1).Reverse();
        return EffectiveConfig.Read(
            files,
            CommandText.Extract(host.Found.Launch),
            dropIns.Concat(nearestFirst),
            host.Found.IsRunning ? Shell.Line(args) : null
        );
    }

    /// <summary>A build joins agents by address, and old files often by name.</summary>
    private MapValue WithAddresses(MapValue config, Agent agent) =>
        config.Select(e =>
            e is { Key: "retry_join", Value: ListValue list }
                ? new ListValue([
                    .. list.Items.Select(i =>
                        _addresses[(agent.Datacenter, i.ToString() ?? "")].FirstOrDefault() is { } address
                            ? ScalarValue.From(address)
                            : i
                    ),
                ])
                : e.Value
        );

    private static EffectiveConfig New(Agent agent, IReadOnlyList<BundleFile> files)
    {
        var configs = files.Where(f =>
            f.Path.EndsWith("/secrets.json", StringComparison.Ordinal)
            || ImportPath.ParentOf(f.Path).EndsWith("rootfs" + agent.Install.ConfigDir, StringComparison.Ordinal)
        );
        var command = files.FirstOrDefault(f =>
            f.Path.EndsWith($"/{agent.Install.Unit}.service", StringComparison.Ordinal)
            || f.Text.Contains("[program:", StringComparison.Ordinal)
        );
        return EffectiveConfig.Read(configs.Select(f => new SourceText(f.Path, f.Text)), command?.Text ?? "", []);
    }

    /// <param name="name">Before the keys, as an inventory has them.</param>
    /// <param name="path">The same, as Consul's table has them.</param>
    private void Compare(string name, string path, MapValue before, MapValue after, Agent agent)
    {
        foreach (var key in before.Entries.Concat(after.Entries).Select(e => e.Key).Distinct(StringComparer.Ordinal))
        {
            var was = before[key];
            var becomes = after[key];
            if (IsSame(path + key, was, becomes, agent))
                continue;
            if (Block(was) is { } a && Block(becomes) is { } b)
                Compare($"{name}{key}.", $"{path}{key}.", a, b, agent);
            else
                Add(agent, name + key, was, becomes);
        }
    }

    /// <summary>HCL has a block as a list of one, or of several that Consul should have joined.</summary>
    private static MapValue? Block(Value? value) =>
        value as MapValue
        ?? (
            value is ListValue { Items.IsEmpty: false } list && list.Items.All(i => i is MapValue)
                ? list.Items.Cast<MapValue>().Aggregate(EffectiveConfig.Joined)
                : null
        );

    private static bool IsSame(string path, Value? before, Value? after, Agent agent)
    {
        // The value of a secret isn't in the bundle.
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
        if (before is ScalarValue && after is ListValue { Items: [var newItem] })
            return IsSame(path, before, newItem, agent);
        if (before is ListValue { Items: [var oldItem] } && after is ScalarValue)
            return IsSame(path, oldItem, after, agent);
        return false;
    }

    private ImmutableArray<ImportDifference> Grouped() =>
        [
            .. _found
                .GroupBy(f => (f.Datacenter, f.Key, Text(f.Before), Text(f.After)))
                .Select(g => new ImportDifference(
                    g.Key.Datacenter,
                    [.. g.Select(f => f.Host).Order(NaturalOrder.Instance)],
                    g.Key.Key,
                    g.First().Before,
                    g.First().After
                ))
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
public sealed record ImportDifference(
    string Datacenter,
    ImmutableArray<string> Hosts,
    string Key,
    Value? Before,
    Value? After
);
