using System.Runtime.InteropServices;

namespace ConsulGen.Core;

/// <summary>
/// A key of Consul's agent configuration, with its history. <c>Releases/agent-keys.json</c> has the sources.
/// </summary>
public sealed class AgentKey
{
    private readonly JsonElement _json;
    private ImmutableArray<string> _names;
    private KeyFields? _fields;

    /// <summary>Reads an entry of that file.</summary>
    public AgentKey(string path, JsonElement json)
    {
        _json = json;
        Path = path;
        Name = path[
            (
                path.EndsWith(".disable_compat_1.9", StringComparison.Ordinal)
                    ? "telemetry.".Length
                    : path.LastIndexOf('.') + 1
            )..
        ];
    }

    /// <summary>
    /// Such as <c>acl.tokens.agent</c>. <c>[]</c> means each item of a list, and <c>.*</c> each value of a map.
    /// </summary>
    public string Path { get; }

    /// <summary>The last part of the path. One name contains a dot: <c>telemetry.disable_compat_1.9</c>.</summary>
    public string Name { get; }

    /// <summary>The parts of the path.</summary>
    public ImmutableArray<string> Names =>
        _names.IsDefault
            ? _names = [.. Path[..^Name.Length].Split('.', StringSplitOptions.RemoveEmptyEntries), Name]
            : _names;

    /// <summary>string, int, uint, float, bool, duration, object, list&lt;…&gt;, map&lt;…&gt; or any.</summary>
    public string Type => Fields.Type;

    public FirstReleases Since => Fields.Since;

    public string Description => Text(_json, "description");

    /// <summary>The first release that doesn't know the key and therefore doesn't start.</summary>
    public ConsulVersion? Removed => Fields.Removed;

    /// <summary>The first release that only warns about the removed key.</summary>
    public ConsulVersion? ToleratedFrom => Fields.ToleratedFrom;

    public ConsulVersion? Deprecated => Fields.Deprecated;

    /// <summary>The first release that warns that the key is deprecated.</summary>
    public ConsulVersion? WarnsSince => Fields.WarnsSince;

    /// <summary>The keys that replace it, oldest first.</summary>
    public ImmutableArray<KeyReplacement> Replacements => Fields.Replacements;

    /// <summary>
    /// The first release that applies a new value with <c>consul reload</c>. Null if a restart is needed.
    /// </summary>
    public ConsulVersion? ReloadableSince => Fields.ReloadableSince;

    /// <summary>The first release that reads the key but ignores it.</summary>
    public ConsulVersion? WithoutEffectSince => Fields.WithoutEffectSince;

    /// <summary>Whether clients ignore the key.</summary>
    public bool IsForServers => Fields.IsForServers;

    /// <summary>Whether servers ignore the key.</summary>
    public bool IsForClients => Fields.IsForClients;

    /// <summary>Whether an agent with the wrong role refuses to start, instead of ignoring the key.</summary>
    public bool IsRefusedElsewhere => Fields.IsRefusedElsewhere;

    public bool IsSecret => Fields.IsSecret;

    public bool IsInternal => Fields.IsInternal;

    public bool IsEnterprise => Fields.IsEnterprise;

    /// <summary>
    /// Whether the community edition refuses to start with the key. It ignores most other Enterprise keys.
    /// </summary>
    public bool IsRefusedByCommunity => Fields.IsRefusedByCommunity;

    /// <summary>Other names of the key that checks accept, in any case.</summary>
    public ImmutableArray<string> Aliases => Fields.Aliases;

    public ImmutableArray<string> Values => Fields.Values;

    /// <summary>
    /// The default in all known releases. Null if it is unknown. <see cref="DefaultChanges"/> has
    /// those that changed.
    /// </summary>
    public string? Default => Fields.Default;

    /// <summary>A JSON value for examples. Null if none is needed.</summary>
    public string? Example => _json.TryGetProperty("example", out var example) ? example.GetRawText() : null;

    /// <summary>Read when first used, because an inventory uses only a few of the keys.</summary>
    private KeyFields Fields => _fields ??= new KeyFields(Path, _json);

    /// <summary>Whether the file has this field for the key. It doesn't read the others.</summary>
    public bool Has(string field) => _json.TryGetProperty(field, out _);

    public bool IsKnownTo(ConsulVersion version) =>
        IsIntroducedAtOrBefore(version) && (Removed is not { } removed || version < removed);

    /// <summary>Whether agents with this role use the key.</summary>
    public bool AppliesToRole(bool server) => server ? !IsForClients : !IsForServers;

    public bool IsIntroducedAtOrBefore(ConsulVersion version) => Since.Include(version);

    /// <summary>The key that a release uses instead. Null if this one is still right.</summary>
    public KeyReplacement? ReplacementFor(ConsulVersion version) => Replacements.LastOrDefault(r => version >= r.Since);

    private static ImmutableArray<KeyReplacement> ReadReplacements(JsonElement json) =>
        json.ValueKind == JsonValueKind.String
            ? [new KeyReplacement(ConsulVersion.Oldest, Text(json))]
            : Items(json, r => new KeyReplacement(
                r.TryGetProperty("since", out var since) ? Version(since) : ConsulVersion.Oldest,
                Text(r, "key")
            )
            {
                Companions = r.TryGetProperty("with", out var companions)
                    ? Items(companions, c => new KeyCompanion(Text(c, "key"), Text(c, "value"), Text(c, "as")))
                    : [],
                Difference = r.TryGetProperty("difference", out var difference) ? Text(difference) : null,
            });

    private static string Text(JsonElement json, string name) => Text(json.GetProperty(name));

    private static string Text(JsonElement json) => json.GetString() ?? "";

    // LINQ over structs would be compiled at every start.
    private static ImmutableArray<T> Items<T>(JsonElement json, Func<JsonElement, T> read)
    {
        var items = new T[json.GetArrayLength()];
        for (var i = 0; i < items.Length; i++)
            items[i] = read(json[i]);
        return ImmutableCollectionsMarshal.AsImmutableArray(items);
    }

    private static ConsulVersion Version(JsonElement json) =>
        ConsulVersion.Parse(Text(json))
        ?? throw new InvalidDataException($"agent-keys.json: {json.GetRawText()} is no version");

    private sealed class KeyFields
    {
        public KeyFields(string path, JsonElement json)
        {
            foreach (var field in json.EnumerateObject())
                Read(path, field.Name, field.Value);
            if (Type.Length == 0 || Since is null)
                throw new InvalidDataException($"agent-keys.json: {path} has no type, or no first release");
        }

        public string Type { get; private set; } = "";
        public FirstReleases Since { get; private set; }
        public ConsulVersion? Removed { get; private set; }
        public ConsulVersion? ToleratedFrom { get; private set; }
        public ConsulVersion? Deprecated { get; private set; }
        public ConsulVersion? WarnsSince { get; private set; }
        public ImmutableArray<KeyReplacement> Replacements { get; private set; } = [];
        public ConsulVersion? ReloadableSince { get; private set; }
        public ConsulVersion? WithoutEffectSince { get; private set; }
        public bool IsForServers { get; private set; }
        public bool IsForClients { get; private set; }
        public bool IsRefusedElsewhere { get; private set; }
        public bool IsSecret { get; private set; }
        public bool IsInternal { get; private set; }
        public bool IsEnterprise { get; private set; }
        public bool IsRefusedByCommunity { get; private set; }
        public ImmutableArray<string> Aliases { get; private set; } = [];
        public ImmutableArray<string> Values { get; private set; } = [];
        public string? Default { get; private set; }

        private void Read(string path, string field, JsonElement value)
        {
            switch (field)
            {
                case "type":
                    Type = Text(value);
                    break;
                case "since":
                    Since = FirstReleases.Parse(Text(value));
                    break;
                case "removed":
                    Removed = Version(value);
                    break;
                case "tolerated_from":
                    ToleratedFrom = Version(value);
                    break;
                case "deprecated":
                    Deprecated = Version(value);
                    break;
                case "warns_since":
                    WarnsSince = Version(value);
                    break;
                case "replacement":
                    Replacements = ReadReplacements(value);
                    break;
                case "reloadable_since":
                    ReloadableSince = Version(value);
                    break;
                case "without_effect_since":
                    WithoutEffectSince = Version(value);
                    break;
                case "server_only":
                    IsForServers = value.GetBoolean();
                    break;
                case "client_only":
                    IsForClients = value.GetBoolean();
                    break;
                case "refused_elsewhere":
                    IsRefusedElsewhere = value.GetBoolean();
                    break;
                case "secret":
                    IsSecret = value.GetBoolean();
                    break;
                case "internal":
                    IsInternal = value.GetBoolean();
                    break;
                case "enterprise":
                    IsEnterprise = value.GetBoolean();
                    break;
                case "ce_effect":
                    IsRefusedByCommunity = Text(value) == "error";
                    break;
                case "aliases":
                    Aliases = Items(value, Text);
                    break;
                case "values":
                    Values = Items(value, Text);
                    break;
                // Inventories write booleans in lower case.
                case "default":
                    Default = value.ValueKind == JsonValueKind.String ? Text(value) : value.GetRawText();
                    break;
                // These texts are long, and only a page about the key needs them.
                case "description" or "example":
                    break;
                default:
                    throw new InvalidDataException($"agent-keys.json: nobody reads \"{field}\" of {path}");
            }
        }
    }
}

/// <summary>The new key for a deprecated or removed one.</summary>
/// <param name="Since">The release that added it.</param>
public sealed record KeyReplacement(ConsulVersion Since, string Key)
{
    /// <summary>Other keys that are needed for the same effect as the old key.</summary>
    public ImmutableArray<KeyCompanion> Companions { get; init; } = [];

    /// <summary>
    /// How the new key differs, as a sentence without its first capital and its period. Null if it doesn't.
    /// </summary>
    public string? Difference { get; init; }

    /// <summary>What to do, in full sentences.</summary>
    public string Advice =>
        $"Use `{Key}`."
        + string.Concat(Companions.Select(c => $" Also set `{c.Key}: {c.Value}`, because {c.Reason}."))
        + (Difference is null ? "" : $" {char.ToUpperInvariant(Difference[0])}{Difference[1..]}.");

    /// <summary>
    /// What to write in place of the old key, such as "primary_datacenter, with acl.enabled: true, as …".
    /// </summary>
    public string Words =>
        Key
        + string.Concat(Companions.Select(c => $", with {c.Key}: {c.Value}, as {c.Reason}"))
        + (Difference is null ? "" : $"; {Difference}");
}

/// <summary>A key that must be set together with the new key.</summary>
/// <param name="Value">As in YAML.</param>
/// <param name="Reason">The end of a sentence that begins with "because".</param>
public sealed record KeyCompanion(string Key, string Value, string Reason);
