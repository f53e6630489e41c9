using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// What ConsulGen knows about a program: a file <c>NAME.yml</c> in this directory. <c>CONTRIBUTING.md</c> lists its
/// keys.
/// </summary>
public sealed class AppPreset
{
    private const string ResourcePrefix = "apps/";
    private const string EnvoyName = "envoy";

    private static readonly Lazy<ImmutableSortedDictionary<string, AppPreset>> Loaded = new(() =>
        Resources
            .List(ResourcePrefix)
            .Select(name => new AppPreset(name, ReadYaml(Resources.Text(ResourcePrefix + name))))
            .ToImmutableSortedDictionary(p => p.Name, p => p, StringComparer.Ordinal)
    );

    private readonly MapValue _data;

    private AppPreset(string name, MapValue data)
    {
        Name = name;
        _data = data;
        Policy = ParseTemplate(data, "policy");
        Acl = ParseTemplate(data, "acl");
        StatePrefix = ParseTemplate(State, "prefix");
        Registers = [.. data["registers"].ListItems<MapValue>().Select(item => (ParseTemplate(item, "name")!, item))];
        Owned =
        [
            .. from item in data["owns"].ListItems<MapValue>()
            select new OwnedState(ParseTemplate(item, "name")!, item.Text("loss")!, item.Text("move")!),
        ];
    }

    /// <summary>Those that <c>apps</c> can name.</summary>
    public static IReadOnlyDictionary<string, AppPreset> All => field ??= Loaded.Value.Remove(EnvoyName);

    /// <summary>The preset for the sidecars and gateways of hosts with <c>envoy: true</c>.</summary>
    public static AppPreset Envoy => Loaded.Value[EnvoyName];

    /// <summary>The preset for applications without one of their own.</summary>
    public static AppPreset Generic => All["generic"];

    public string Name { get; }

    /// <summary>Whether the program loses a lock when its agent leaves the cluster.</summary>
    public bool HoldsLock => _data.Flag("holds_lock") is true;

    /// <summary>Whether the program runs jobs, whose services no inventory lists.</summary>
    public bool RunsJobs => _data.Flag("runs_jobs") is true;

    /// <summary>Whether its instances form a cluster of their own, which has data to lose.</summary>
    public bool HasState => !State.IsEmpty;

    /// <summary>The services that it registers. A name renders nothing if an option turns the service off.</summary>
    internal ImmutableArray<(Template Name, MapValue Tags)> Registers { get; }

    /// <summary>What it looks up: a <c>service</c>, or all services with a <c>tag</c>.</summary>
    internal MapValue LooksUp => _data.Map("looks_up");

    /// <summary>Whether the application notices a change of its token's permissions only at a reload.</summary>
    public bool ReloadsForPermissions => _data.Flag("reloads_for_permissions") is true;

    /// <summary>Why the program can't use an API that has only HTTPS, as a clause. Null if it can.</summary>
    public string? HttpsObstacle => _data.Text("without_https");

    /// <summary>Whether the program reads its settings from keys, even if its <c>uses</c> names none.</summary>
    public bool ReadsKeys => _data.Flag("reads_keys") is true;

    /// <summary>How long the program keeps the instances that it has found. Empty if that is short.</summary>
    public MapValue Cache => _data.Map("cache");

    /// <summary>The keys and services that belong to the program, and whose names depend on its options.</summary>
    public ImmutableArray<OwnedState> Owned { get; }

    /// <summary>What it keeps in Consul, and how to restore that safely. Empty if it keeps nothing there.</summary>
    public MapValue State => _data.Map("state");

    /// <summary>The key prefix of its state. It renders nothing if the app has another storage.</summary>
    internal Template? StatePrefix { get; }

    /// <summary>By name. Each has a <c>pattern</c>, <c>expected</c>, and maybe a <c>default</c>.</summary>
    internal MapValue Options => _data.Map("options");

    /// <summary>By name. Each has a <c>template</c>, and the <c>action</c> that loads it.</summary>
    internal MapValue Files => _data.Map("files");

    /// <summary>The option that tells the program's clusters apart. Null if there is none.</summary>
    internal string? GroupBy => _data.Text("group_by");

    internal Template? Policy { get; }

    internal Template? Acl { get; }

    /// <summary>
    /// The settings that it needs from an agent of this version, by path. Each has a <c>value</c>, and maybe an
    /// <c>otherwise</c>.
    /// </summary>
    public IEnumerable<Entry> ListNeeds(ConsulVersion version)
    {
        foreach (var need in _data.Map("needs").Entries)
        {
            var since = ((MapValue)need.Value).Text("since");
            if (since is null || version >= ConsulVersion.Parse(since))
                yield return need;
        }
    }

    /// <returns>Null if the entry of <c>apps</c> names an unknown preset.</returns>
    internal static AppPreset? Find(Entry app) =>
        (app.Value as MapValue)?.Text("preset") is { } name
            ? All.GetValueOrDefault(name)
            : All.GetValueOrDefault(app.Key) ?? Generic;

    /// <summary>Adds what the presets of a level's apps need to its <c>agent</c>, which has priority.</summary>
    internal static MapValue AddNeeds(MapValue level, ConsulVersion version)
    {
        var agent = level.Map("agent");
        var apps = level.Map("apps").Entries.Where(e => e.Value is MapValue).Select(e => (e, Find(e)));
        if (level.Flag(EnvoyName) is true)
            apps = apps.Append((level.Find(EnvoyName)!, Envoy));
        foreach (var (app, preset) in apps)
            foreach (var need in preset?.ListNeeds(version) ?? [])
            {
                var value = MapValue.Nest(need.Key.Split('.'), ((MapValue)need.Value)["value"]!);
                agent = Merge.Maps((MapValue)MoveTo(value, new(app.KeySpan, new(LevelKind.App, app.Key))), agent);
            }

        return agent;
    }

    internal static MapValue ReadYaml(string text)
    {
        var findings = new FindingBag();
        return YamlReader.Read(new SourceText("preset", text), findings) is { } root
            ? new ValueReader(findings).ReadMap(root, level: null, ValueRules.Lines)
            : throw new InvalidOperationException($"a preset is not valid YAML: {findings.Findings[0].Message}");
    }

    /// <summary>Gives a preset's value the position of the app, so that findings point into the inventory.</summary>
    internal static Value MoveTo(Value value, Origin origin) =>
        value switch
        {
            MapValue map => MapValue.Sorted(
                map.Entries.Select(e => new Entry(e.Key, origin.Span, MoveTo(e.Value, origin))),
                origin
            ),
            ListValue list => new ListValue([.. list.Items.Select(i => MoveTo(i, origin))]) { Origin = origin },
            ScalarValue scalar => new ScalarValue(scalar.Kind, scalar.Text) { Origin = origin },
            SecretValue or PendingMerge => value,
        };

    private Template? ParseTemplate(MapValue data, string key) =>
        data.Text(key) is not { } text
            ? null
            : Template.Parse(text, dropsTagLines: true).Template
                ?? throw new InvalidOperationException($"the {key} of the preset {Name} is not valid Liquid");
}
