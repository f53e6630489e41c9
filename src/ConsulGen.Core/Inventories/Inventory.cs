using System.Runtime.CompilerServices;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>The content of an inventory, with expanded host ranges, before inheritance.</summary>
public sealed record Inventory(string Name)
{
    /// <summary>Where a repository keeps its inventories, beside <c>output</c> and <c>secrets</c>.</summary>
    public const string UsualDirectory = "inventories";

    /// <summary>Where a repository keeps its bundles, unless commands get <c>--output</c>.</summary>
    public const string UsualOutput = "output";

    /// <summary>The keys of <c>acl</c> that define objects. Levels don't inherit them.</summary>
    public static readonly ImmutableArray<string> AclObjectKeys =
    [
        "anonymous",
        "api_tokens",
        "auth_methods",
        "policies",
        "roles",
    ];

    /// <summary>Whether it sets <c>name</c>. False if the inventory is named after its file.</summary>
    public bool HasName { get; init; }

    /// <summary>
    /// How a command names the inventory: from the parent of <see cref="UsualDirectory"/>, or else from its own
    /// directory. It doesn't depend on where the build runs.
    /// </summary>
    public string Path { get; init; } = "inventory.yml";

    /// <summary>The lines of <c>header</c>, without comment signs. Empty without one.</summary>
    public string Header { get; init; } = "";

    /// <summary>Whether the cluster ran before ConsulGen.</summary>
    public bool IsImported { get; init; }

    public InventoryIdentity Identity { get; init; } = new("", []);

    public DeploySettings Deploy { get; init; } = new();

    public required Level Root { get; init; }

    /// <summary>The entries of <c>datacenters</c>, in ordinal order of names.</summary>
    public ImmutableArray<DatacenterEntry> Datacenters { get; init; } = [];

    /// <summary>The names of all groups, also of those without hosts.</summary>
    public ImmutableSortedSet<string> GroupNames { get; init; } = [];

    /// <summary>The names of all traits, also of unused ones.</summary>
    public ImmutableSortedSet<string> TraitNames { get; init; } = [];

    public FederationChoice Federation { get; init; }

    public ImmutableSortedDictionary<string, SecretDefinition> Secrets { get; init; } =
        ImmutableSortedDictionary<string, SecretDefinition>.Empty;

    /// <summary>Each port set maps Consul's port names to numbers.</summary>
    public MapValue PortSets { get; init; } = MapValue.Empty;

    /// <summary>The monitoring settings, or null if the inventory has no <c>prometheus</c>.</summary>
    public MapValue? Prometheus { get; init; }

    /// <summary>The files that replace built-in templates, by the names of these.</summary>
    public MapValue Templates { get; init; } = MapValue.Empty;

    /// <summary>The <see cref="Inventory.AclObjectKeys"/> of the top-level <c>acl</c>.</summary>
    public MapValue AclObjects { get; init; } = MapValue.Empty;

    public MapValue Lint { get; init; } = MapValue.Empty;

    /// <summary>Configuration entries for the running cluster, in the order of the file.</summary>
    public ImmutableArray<MapValue> ConfigEntries { get; init; } = [];

    /// <summary>The position of <c>config_entries</c>, if that replaces the list of a base. Otherwise null.</summary>
    public SourceSpan? ReplacingEntries { get; init; }

    /// <summary>Accepted risks of planned changes, in the order of the file.</summary>
    public ImmutableArray<RiskAcceptance> Risks { get; init; } = [];
}

/// <summary>A datacenter as the inventory defines it, with an entry for each host.</summary>
/// <param name="Hosts">All roles, each in natural order of names.</param>
public sealed record DatacenterEntry(string Name, SourceSpan Span, ImmutableArray<HostEntry> Hosts)
{
    /// <summary>
    /// The level that its groups inherit from. Null for a datacenter that isn't from an inventory file.
    /// </summary>
    public Level? Level { get; init; }

    /// <summary>The position of the key <c>servers</c>, or of the datacenter if it has none.</summary>
    public SourceSpan ServersSpan { get; init; } = Span;

    /// <summary>Valid networks and addresses that should contain all hosts. Empty if it has none.</summary>
    public ImmutableArray<string> Networks { get; init; } = [];

    /// <summary>The machines that have services but no agent, in natural order of names.</summary>
    public ImmutableArray<ExternalMachine> External { get; init; } = [];

    /// <summary>Its own <c>config_entries</c>, in the order of the file.</summary>
    public ImmutableArray<MapValue> ConfigEntries { get; init; } = [];

    /// <summary>Its <c>kv</c>, merged into that of the inventory.</summary>
    public MapValue Kv { get; init; } = MapValue.Empty;

    /// <summary>Its <c>prepared_queries</c>, merged into those of the inventory.</summary>
    public MapValue PreparedQueries { get; init; } = MapValue.Empty;
}

/// <summary>A machine without an agent. Another host's agent registers its services.</summary>
/// <param name="Level">The datacenter, whose variables apply here too.</param>
/// <param name="Services">By name.</param>
public sealed record ExternalMachine(
    string Name,
    SourceSpan Span,
    Level Level,
    ScalarValue? Address,
    ScalarValue? RegisteredBy,
    MapValue Services
);

/// <summary>A host. If it comes from a range, it has the range's position.</summary>
/// <param name="Name">The key of the host.</param>
/// <param name="Level">The level above if the host sets nothing except its address and id.</param>
public sealed record HostEntry(string Name, SourceSpan Span, Role Role, Level Level)
{
    public ScalarValue? Address { get; init; }

    public ScalarValue? WanAddress { get; init; }

    public ScalarValue? NodeId { get; init; }

    /// <summary>The path of its group below <c>groups</c>, such as <c>web/canary</c>. Null outside of groups.</summary>
    public string? Group { get; init; }

    /// <summary>The <c>hosts_from.vars</c> of its group. Null if that takes no hosts from a file.</summary>
    public IReadOnlyList<string>? ListedVariables { get; init; }

    /// <summary>The <c>pool</c> of the group that it stands for. Null for a single host.</summary>
    public MapValue? Pool { get; init; }
}

/// <summary>Where the value of a secret comes from.</summary>
public enum SecretSource
{
    /// <summary>An environment variable, which <c>consulgen secrets</c> reads.</summary>
    Environment,

    /// <summary>A program that prints it. Only <c>consulgen secrets</c> runs the program.</summary>
    Command,

    /// <summary>A file on the host.</summary>
    File,

    /// <summary>In the inventory itself, and therefore in the bundle.</summary>
    Literal,

    /// <summary>Created by <c>consulgen secrets</c>; the inventory doesn't define it.</summary>
    Generated,
}

/// <summary>An entry of the inventory's <c>secrets</c>.</summary>
/// <param name="Text">The variable, the command line, the path, or the secret itself; empty if it is
/// generated.</param>
public sealed record SecretDefinition(string Name, SourceSpan Span, SecretSource Source, string Text)
{
    /// <summary>The program and its arguments. Empty for other sources.</summary>
    public ImmutableArray<string> Command { get; init; } = [];

    /// <summary>Whether both stand for one value, also if they have different names.</summary>
    public bool HasSameValue(SecretDefinition other) =>
        Name == other.Name || (Source != SecretSource.Generated && Source == other.Source && Text == other.Text);
}

/// <summary>A level of inheritance: the inventory, a datacenter, a role, a group or a host.</summary>
/// <param name="Label">Which level it is. Its values have that in their origin.</param>
/// <param name="Parent">The level that it inherits from.</param>
/// <param name="Settings">What the level sets itself, by <see cref="LevelKey"/>. A null removes an inherited
/// value.</param>
public sealed record Level(LevelName Label, Level? Parent, MapValue Settings)
{
    /// <summary>The name of the trait that it stands for. Null for other levels.</summary>
    public string? Trait => Label.Kind == LevelKind.Trait ? Label.Name : null;

    /// <summary>Compares by reference. Comparing the content would include all parents.</summary>
    public bool Equals(Level? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(this);
}

/// <summary>How the datacenters of an inventory are connected. Join lists and other keys follow from it.</summary>
public enum Federation
{
    /// <summary>Servers join the servers of other datacenters over the WAN.</summary>
    Wan,

    /// <summary>Servers reach other datacenters through mesh gateways, and have no WAN join lists.</summary>
    MeshGateways,

    /// <summary>Each datacenter is a separate cluster.</summary>
    None,

    /// <summary>Each datacenter is a separate cluster, and is peered with each other one.</summary>
    Peering,
}

/// <summary>The inventory's <c>federation</c>.</summary>
/// <param name="Span">None if it isn't set, which means <see cref="Federation.Wan"/>.</param>
public readonly record struct FederationChoice(Federation Kind, SourceSpan Span)
{
    /// <summary>Whether the datacenters share no ACLs, secrets and configuration entries.</summary>
    public bool AreSeparate => Kind is Federation.None or Federation.Peering;

    /// <summary>The schema check reports other words.</summary>
    public static FederationChoice Read(YamlMapping root)
    {
        if (root["federation"] is not YamlScalar scalar)
            return default;
        if (CoreSchema.Resolve(scalar) is not { Kind: ScalarKind.String, Text: var word })
            return default;
        return word switch
        {
            "wan" => new(Federation.Wan, scalar.Span),
            "mesh_gateways" => new(Federation.MeshGateways, scalar.Span),
            "none" => new(Federation.None, scalar.Span),
            "peering" => new(Federation.Peering, scalar.Span),
            _ => default,
        };
    }
}
