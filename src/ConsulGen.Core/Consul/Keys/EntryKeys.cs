using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Consul;

/// <summary>A key of a configuration entry.</summary>
/// <param name="Path">Such as <c>service-router.routes[].match</c>. <c>.*</c> means each value of a map.</param>
/// <param name="Type">string, int, float, bool, duration, object, list&lt;…&gt;, map, map&lt;…&gt; or
/// any.</param>
public sealed record EntryKey(string Path, string Type, FirstReleases Since)
{
    /// <summary>
    /// The first releases that accept the name with underscores, if they differ from those of the key.
    /// </summary>
    public FirstReleases? UnderscoresSince { get; init; }

    /// <summary>
    /// Whether the community edition refuses to start with the key (agent/structs/config_entry*_ce.go).
    /// </summary>
    public bool IsEnterprise { get; init; }

    /// <summary>The first release that no longer has the key. Null if the newest one has it.</summary>
    public ConsulVersion? Removed { get; init; }

    public string Name { get; } = Path[(Path.LastIndexOf('.') + 1)..];

    /// <summary>The prefix of the keys in its value. Null if there are none, or if it accepts any keys.</summary>
    public string? ChildPrefix =>
        Type switch
        {
            "object" => Path + ".",
            "list<object>" => Path + "[].",
            "map<string,object>" => Path + ".*.",
            _ => null,
        };
}

/// <summary>
/// The table of keys of configuration entries (<c>config_entries.bootstrap</c>). It is read from the embedded
/// <c>config-entry-keys.json</c> when it is first used. It doesn't contain kinds that only Consul writes or that only
/// Enterprise has.
/// </summary>
public sealed class EntryKeys
{
    private static readonly Lazy<EntryKeys> Table = new(Read);

    private readonly ILookup<string, EntryKey> _below;

    private EntryKeys(ConsulVersion readUpTo, IEnumerable<EntryKey> keys)
    {
        ReadUpTo = readUpTo;
        _below = keys.ToLookup(k => k.Path[..^k.Name.Length]);
    }

    public static EntryKeys Instance => Table.Value;

    /// <summary>The last release whose source was read. Later ones can have more keys.</summary>
    public ConsulVersion ReadUpTo { get; }

    /// <summary>
    /// The keys directly below a prefix, such as <c>"service-router."</c> or <c>"service-router.routes[]."</c>.
    /// </summary>
    public IEnumerable<EntryKey> GetChildren(string prefix) => _below[prefix];

    /// <summary>Consul accepts a key in any case, with or without underscores.</summary>
    public static bool IsSpelling(string written, string key) =>
        string.Equals(written, key, StringComparison.OrdinalIgnoreCase)
        || string.Equals(written, key.Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase);

    /// <summary>The value of a key in any spelling. Empty if it is missing.</summary>
    public static string Text(MapValue entry, string key)
    {
        var value = entry.Entries.FirstOrDefault(e => IsSpelling(e.Key, key))?.Value;
        return value is ScalarValue { Kind: not ScalarKind.Null } scalar ? scalar.Text : "";
    }

    /// <summary>
    /// Renames keys such as <c>private_key</c>. <c>consul config write</c> accepts them, but the API knows only
    /// <c>PrivateKey</c>.
    /// </summary>
    public MapValue SpellForApi(MapValue entry)
    {
        var keys = GetChildren(Text(entry, "kind") + ".").Where(key => char.IsUpper(key.Name[0])).ToList();
        return MapValue.Sorted(entry.Entries.Select(Rename), entry.Origin);

        Entry Rename(Entry field) =>
            keys.Find(key => IsSpelling(key.Name, field.Key)) is { } key && entry[key.Name] is null
                ? field with { Key = key.Name }
                : field;
    }

    /// <summary>Gives each known key its name in snake case, at any depth. Other keys stay as they are.</summary>
    /// <param name="prefix">As for <see cref="GetChildren"/>.</param>
    public MapValue Normalize(MapValue fields, string prefix)
    {
        var entries = fields.Entries.Select(field => Normalize(field, prefix));
        return MapValue.Sorted(entries.DistinctBy(field => field.Key), fields.Origin);
    }

    private Entry Normalize(Entry field, string prefix)
    {
        var naming = JsonNamingPolicy.SnakeCaseLower;
        var key = GetChildren(prefix).FirstOrDefault(known => IsSpelling(field.Key, naming.ConvertName(known.Name)));
        if (field.Key is "Kind" or "Name" or "Namespace" or "Partition")
            return field with { Key = naming.ConvertName(field.Key) };
        if (key is null)
            return field;
        var value = field.Value switch
        {
            MapValue map when key.Type == "map<string,object>" => map.Select(entry => NormalizeChild(entry.Value)),
            ListValue list => list.With([.. list.Items.Select(NormalizeChild)]),
            _ => NormalizeChild(field.Value),
        };
        return field with { Key = naming.ConvertName(key.Name), Value = value };

        Value NormalizeChild(Value child) =>
            child is MapValue map && key.ChildPrefix is { } childPrefix ? Normalize(map, childPrefix) : child;
    }

    private static EntryKeys Read()
    {
        using var stream = Resources.Open("config-entry-keys.json");
        using var document = JsonDocument.Parse(stream);
        var readUpTo = ConsulVersion.Parse(Text(document.RootElement, "read_up_to"))
            ?? throw new InvalidDataException("config-entry-keys.json: read_up_to is no version");
        return new(readUpTo, document.RootElement.GetProperty("keys").EnumerateObject().Select(ReadKey));

        static EntryKey ReadKey(JsonProperty row) =>
            new(row.Name, Text(row.Value, "type"), FirstReleases.Parse(Text(row.Value, "since")))
            {
                Removed = row.Value.TryGetProperty("removed", out var removed)
                    ? ConsulVersion.Parse(removed.GetString()!)
                    : null,
                IsEnterprise = row.Value.TryGetProperty("enterprise", out _),
                UnderscoresSince = row.Value.TryGetProperty("underscores_since", out var releases)
                    ? FirstReleases.Parse(releases.GetString() ?? "")
                    : null,
            };

        static string Text(JsonElement json, string name) => json.GetProperty(name).GetString() ?? "";
    }
}

/// <summary>
/// A configuration entry, or a map in one. Consul accepts its keys in any case (lib/decode, mapstructure).
/// </summary>
public readonly struct EntryFields(MapValue map)
{
    public MapValue Map => map;

    public string Kind => Text("kind");

    public Value? this[string key]
    {
        get
        {
            foreach (var entry in map.Entries)
                if (EntryKeys.IsSpelling(entry.Key, key))
                    return entry.Value;
            return null;
        }
    }

    /// <summary>The text at a key. Empty if the key is missing, or if its value is a secret.</summary>
    public string Text(string key) => EntryKeys.Text(map, key);

    /// <summary>Whether the value differs from Go's zero value.</summary>
    public bool Has(string key) =>
        this[key] switch
        {
            null or ScalarValue { Kind: ScalarKind.Null } or ScalarValue { Text: "" or "0" or "false" } => false,
            ListValue list => !list.Items.IsEmpty,
            MapValue inner => !inner.IsEmpty,
            ScalarValue or SecretValue or PendingMerge => true,
        };

    public EntryFields In(string key) => new(this[key] as MapValue ?? MapValue.Empty);

    public IEnumerable<EntryFields> Items(string key) =>
        this[key] is ListValue list ? list.Items.OfType<MapValue>().Select(m => new EntryFields(m)) : [];

    /// <summary>The values of a list, without secrets and values that only a host knows.</summary>
    public IEnumerable<ScalarValue> Scalars(string key) =>
        this[key] is ListValue list ? list.Items.OfType<ScalarValue>().Where(v => !v.HasPlaceholders) : [];

    /// <summary>The number of these keys that are set.</summary>
    public int Count(params ReadOnlySpan<string> keys)
    {
        var count = 0;
        foreach (var key in keys)
            if (Has(key))
                count++;
        return count;
    }
}
