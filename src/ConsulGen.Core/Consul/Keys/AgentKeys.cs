using ConsulGen.Core.Text;

namespace ConsulGen.Core.Consul;

/// <summary>
/// The table of agent keys. It is read from the embedded <c>agent-keys.json</c> when it is first used.
/// </summary>
public sealed class AgentKeys
{
    private static readonly Lazy<AgentKeys> Table = new(Read);

    // A frozen dictionary would take longer to create than its faster lookups save.
    private readonly Dictionary<string, AgentKey> _byPath = [];
    private readonly Dictionary<string, ImmutableArray<AgentKey>> _children = [];

    private AgentKeys(ImmutableArray<AgentKey> keys)
    {
        All = keys;
        foreach (var key in keys)
            _byPath.Add(key.Path, key);
        foreach (var group in keys.GroupBy(k => k.Path[..^k.Name.Length]))
            _children.Add(group.Key, [.. group]);
    }

    public static AgentKeys Instance => Table.Value;

    /// <summary>The keys of all versions, in ordinal order of paths.</summary>
    public ImmutableArray<AgentKey> All { get; }

    /// <summary>The keys that have this field in the file.</summary>
    public IEnumerable<AgentKey> With(string field) => All.Where(k => k.Has(field));

    public AgentKey? Find(string path) => _byPath.GetValueOrDefault(path);

    public AgentKey? Find(string prefix, string name) => Find(prefix + name);

    /// <summary>
    /// The key of a check that an alternative name means. Checks accept names in any case, and some aliases.
    /// </summary>
    public AgentKey? ResolveAlias(string prefix, string name) =>
        prefix == "check."
            ? GetChildren(prefix)
                .FirstOrDefault(k => k.Aliases.Append(k.Name).Contains(name, StringComparer.OrdinalIgnoreCase))
            : null;

    /// <summary>
    /// The keys directly below a prefix, such as <c>""</c>, <c>"ports."</c> or <c>"service.checks[]."</c>.
    /// </summary>
    public ImmutableArray<AgentKey> GetChildren(string prefix) => _children.GetValueOrDefault(prefix, []);

    private static AgentKeys Read()
    {
        // The document must stay open, because the keys read from it later.
        var document = JsonDocument.Parse(Resources.Open("agent-keys.json"));
        var keys = ImmutableArray.CreateBuilder<AgentKey>();
        foreach (var key in document.RootElement.GetProperty("keys").EnumerateObject())
            keys.Add(new AgentKey(key.Name, key.Value));
        keys.Sort((a, b) => string.CompareOrdinal(a.Path, b.Path));
        return new AgentKeys(keys.ToImmutable());
    }
}
