namespace ConsulGen.Core.Consul;

/// <summary>
/// A key of Consul's agent configuration, with its history. <c>Releases/agent-keys.json</c> has the sources.
/// </summary>
public sealed class AgentKey
{
    private readonly JsonElement _json;
    private ImmutableArray<string> _names;

    /// <summary>Reads an entry of that file.</summary>
    public AgentKey(string path, JsonElement json)
    {
        _json = json;
        Path = path;
        var hasDotInName = path.EndsWith(".disable_compat_1.9", StringComparison.Ordinal);
        var nameStart = hasDotInName ? "telemetry.".Length : path.LastIndexOf('.') + 1;
        Name = path[nameStart..];
    }

    /// <summary>
    /// The key with its parents, such as <c>acl.tokens.agent</c>. <c>[]</c> means each item of a list, and <c>.*</c>
    /// each value of a map.
    /// </summary>
    public string Path { get; }

    /// <summary>The last part of the path. One name contains a dot: <c>telemetry.disable_compat_1.9</c>.</summary>
    public string Name { get; }

    /// <summary>The parts of the path.</summary>
    public ImmutableArray<string> Names
    {
        get
        {
            if (_names.IsDefault)
                _names = [.. Path[..^Name.Length].Split('.', StringSplitOptions.RemoveEmptyEntries), Name];
            return _names;
        }
    }

    /// <summary>string, int, uint, float, bool, duration, object, list&lt;…&gt;, map&lt;…&gt; or any.</summary>
    public string Type => field ??= Text(_json, "type");

    /// <summary>
    /// The prefix for <see cref="AgentKeys.GetChildren"/> of the object at this key. Null if it accepts any keys, or
    /// holds no object.
    /// </summary>
    public string? ChildPrefix => Parsed.ChildPrefix;

    /// <summary>The keys of the object at this key. Empty if it accepts any keys, or holds no object.</summary>
    public ImmutableArray<AgentKey> Children => Parsed.Children;

    public FirstReleases Since => field ??= FirstReleases.Parse(Text(_json, "since"));

    public string Description => Text(_json, "description");

    /// <summary>The first release that doesn't know the key and therefore doesn't start.</summary>
    public ConsulVersion? Removed => Parsed.Removed;

    /// <summary>The first release that only warns about the removed key.</summary>
    public ConsulVersion? ToleratedFrom => Parsed.ToleratedFrom;

    public ConsulVersion? Deprecated => FindVersion("deprecated");

    /// <summary>The first release that warns that the key is deprecated.</summary>
    public ConsulVersion? WarnsSince => Parsed.WarnsSince;

    /// <summary>The keys that replace it, oldest first.</summary>
    public ImmutableArray<KeyReplacement> Replacements => Parsed.Replacements;

    /// <summary>
    /// The first release that applies a new value with <c>consul reload</c>. Null if a restart is needed.
    /// </summary>
    public ConsulVersion? ReloadableSince => Parsed.ReloadableSince;

    /// <summary>
    /// Whether a reload applies only some values. Raft refuses some smaller numbers (<c>ReloadConfig</c> of
    /// hashicorp/raft), and the UI can't be turned on.
    /// </summary>
    public bool IsPartlyReloadable => Parsed.IsPartlyReloadable;

    /// <summary>Whether it only helps a cluster or an agent to start, so a running agent ignores a change.</summary>
    public bool IsOnlyForStarting => Parsed.IsOnlyForStarting;

    /// <summary>What a change needs, if a running cluster ignores it or a restart isn't enough. Else null.</summary>
    public AgentKeyChange? Change =>
        Find("change") is { } json ? new(Text(json, "server"), Text(json, "client"), Text(json, "note")) : null;

    /// <summary>The values that Consul starts with, such as <c>1..10</c> or <c>6h..</c>. Null for all.</summary>
    public string? Range => Parsed.Range;

    /// <summary>
    /// The range in which a change can do no harm, written as in <c>tuning-keys.txt</c>. Empty for all values. Null if
    /// the key isn't harmless.
    /// </summary>
    public string? HarmlessRange =>
        Find("harmless") switch
        {
            { ValueKind: JsonValueKind.True } => "",
            { } range => Text(range).Replace("@default", $"@{Default}", StringComparison.Ordinal),
            null => null,
        };

    /// <summary>
    /// What a reviewer must check if the key, or one below it, changes in a way that no risk judges. One or two
    /// sentences. Null if a parent says it, if the key is harmless, or if a risk judges each change.
    /// </summary>
    public string? Review => Find("review")?.GetString();

    /// <summary>The first release that reads the key but ignores it.</summary>
    public ConsulVersion? WithoutEffectSince => Parsed.WithoutEffectSince;

    /// <summary>Whether clients ignore the key.</summary>
    public bool IsForServers => Parsed.IsForServers;

    /// <summary>Whether servers ignore the key.</summary>
    public bool IsForClients => Parsed.IsForClients;

    /// <summary>Whether an agent with the wrong role refuses to start, instead of ignoring the key.</summary>
    public bool IsRefusedElsewhere => IsTrue("refused_elsewhere");

    public bool IsSecret => Parsed.IsSecret;

    public bool IsInternal => Parsed.IsInternal;

    public bool IsEnterprise => Parsed.IsEnterprise;

    /// <summary>
    /// Whether the community edition refuses to start with the key. It ignores most other Enterprise keys.
    /// </summary>
    public bool IsRefusedByCommunity => Parsed.IsRefusedByCommunity;

    /// <summary>Other names of the key that checks accept, in any case.</summary>
    public ImmutableArray<string> Aliases => Items(Find("aliases"), Text);

    public ImmutableArray<string> Values => Items(Find("values"), Text);

    /// <summary>
    /// The default in all known releases. Null if it is unknown. <see cref="DefaultChanges"/> has
    /// those that changed.
    /// </summary>
    public string? Default => Parsed.Default;

    /// <summary>A JSON value for examples. Null if none is needed.</summary>
    public string? Example => Find("example")?.GetRawText();

    /// <summary>Whether the file has this field for the key.</summary>
    public bool Has(string field) => _json.TryGetProperty(field, out _);

    public bool IsKnownTo(ConsulVersion version) =>
        IsIntroducedAtOrBefore(version) && (Removed is not { } removed || version < removed);

    /// <summary>Whether agents with this role use the key.</summary>
    public bool AppliesToRole(bool server) => server ? !IsForClients : !IsForServers;

    public bool IsIntroducedAtOrBefore(ConsulVersion version) => Since.Include(version);

    /// <summary>The key that a release uses instead. Null if this one is still right.</summary>
    public KeyReplacement? ReplacementFor(ConsulVersion version) => Replacements.LastOrDefault(r => version >= r.Since);

    private Fields Parsed => field ??= new(this);

    private JsonElement? Find(string field) => _json.TryGetProperty(field, out var value) ? value : null;

    private bool IsTrue(string field) => Find(field)?.GetBoolean() is true;

    private ConsulVersion? FindVersion(string field) => Find(field) is { } json ? Version(json) : null;

    private static ImmutableArray<T> Items<T>(JsonElement? json, Func<JsonElement, T> read) =>
        json is { } list ? [.. list.EnumerateArray().Select(read)] : [];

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

    private static ConsulVersion Version(JsonElement json) =>
        ConsulVersion.Parse(Text(json))
        ?? throw new InvalidDataException($"agent-keys.json: {json.GetRawText()} is no version");

    /// <summary>The fields that are read for each host, so they are parsed once.</summary>
    private sealed class Fields(AgentKey key)
    {
        public ConsulVersion? Removed { get; } = key.FindVersion("removed");
        public ConsulVersion? ReloadableSince { get; } = key.FindVersion("reloadable_since");
        public ConsulVersion? ToleratedFrom { get; } = key.FindVersion("tolerated_from");
        public ConsulVersion? WarnsSince { get; } = key.FindVersion("warns_since");
        public ConsulVersion? WithoutEffectSince { get; } = key.FindVersion("without_effect_since");
        public bool IsForServers { get; } = key.IsTrue("server_only");
        public bool IsForClients { get; } = key.IsTrue("client_only");
        public bool IsPartlyReloadable { get; } = key.IsTrue("partly_reloadable");
        public bool IsOnlyForStarting { get; } = key.IsTrue("only_for_starting");
        public bool IsSecret { get; } = key.IsTrue("secret");
        public bool IsInternal { get; } = key.IsTrue("internal");
        public bool IsEnterprise { get; } = key.IsTrue("enterprise");
        public bool IsRefusedByCommunity { get; } = key.Find("ce_effect")?.GetString() == "error";
        public string? Range { get; } = key.Find("range")?.GetString() ?? (key.Type == "uint" ? "0.." : null);
        public string? ChildPrefix { get; } = FindChildPrefix(key);

        public ImmutableArray<AgentKey> Children { get; } =
            FindChildPrefix(key) is { } prefix ? AgentKeys.Instance.GetChildren(prefix) : [];

        public ImmutableArray<KeyReplacement> Replacements { get; } =
            key.Find("replacement") is { } json ? ReadReplacements(json) : [];

        public string? Default { get; } =
            key.Find("default") is { ValueKind: JsonValueKind.String } text
                ? Text(text)
                : key.Find("default")?.GetRawText();

        private static string? FindChildPrefix(AgentKey key) =>
            key.Type switch
            {
                "object" => key.Path + ".",
                "list<object>" => key.Path + "[].",
                "map<string,object>" => key.Path + ".*.",
                "object<service>" or "list<service>" => "service.",
                "object<check>" or "list<check>" => "check.",
                _ => null,
            };
    }
}

/// <summary>What servers and clients need for a changed key. Each is the name of a plan's <c>ChangeClass</c>.</summary>
/// <param name="Note">The reason, which a plan prints after the key.</param>
public sealed record AgentKeyChange(string Server, string Client, string Note);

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
