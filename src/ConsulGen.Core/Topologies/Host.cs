using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>An entry of the inventory's hosts. Several hosts can be on one machine.</summary>
/// <param name="Name">The key in the inventory. It is the node name unless <c>agent.node_name</c> is set.</param>
/// <param name="Address">Empty if the inventory has no valid address, which is an error.</param>
public closed record Host(string Name, string Datacenter, string Address, SourceSpan Span)
{
    /// <summary>The position of the address, or of the host if it has none.</summary>
    public SourceSpan AddressSpan { get; init; }

    public abstract Role Role { get; }

    /// <summary>
    /// The datacenter in which <see cref="Address"/> is valid, if other datacenters can use the same private address:
    /// its machine has a WAN address, or the datacenters aren't routed. Null if the address is valid everywhere.
    /// </summary>
    public string? Network { get; init; }

    public NetworkAddress NetworkAddress => new(Address, Network);

    public MachineId MachineId => new(NetworkAddress);

    /// <summary>The address for other datacenters. Null if it is the same as <see cref="Address"/>.</summary>
    public string? WanAddress { get; init; }

    public HostSources Sources { get; init; }

    /// <summary>
    /// Whether ConsulGen manages the host. False if something else manages the host. The bundle has no files for it
    /// then.
    /// </summary>
    public bool IsManaged { get; init; } = true;

    /// <summary>What the inventory's <c>templates</c> set to false.</summary>
    public EquatableList<string> LeftOutTemplates { get; init; } = [];

    /// <summary>Whether the inventory leaves out none of these templates.</summary>
    public bool Keeps(params ImmutableArray<string> templates) =>
        LeftOutTemplates.Count == 0 || !templates.Any(LeftOutTemplates.Contains);

    /// <summary>The pool that this host stands for, or null for a single host.</summary>
    public Pool? Pool { get; init; }

    /// <summary>Whether its files are installed one by one. The machines of a pool get theirs from an image.</summary>
    public bool IsDeployed => IsManaged && Pool is null;

    /// <summary>How many servers it stands for. A pool of clients counts as one host.</summary>
    public int Size => Pool?.Size ?? 1;

    /// <summary>
    /// The keys with <see cref="LevelKey.IsCopied"/>, such as <c>systemd</c>. Placeholders are expanded.
    /// Nulls within a map stay, because they remove generated directives. <c>inspect</c> and <c>plan</c> use this map.
    /// Other code uses the properties that <see cref="HostSettingsReader"/> sets.
    /// </summary>
    public MapValue Settings { get; init; } = MapValue.Empty;

    /// <summary>The machine's name in Ansible's inventory. Null if it is <see cref="Name"/>.</summary>
    public string? AnsibleName { get; init; }

    /// <summary>Whether a deployment goes on without the host if it is unreachable.</summary>
    public bool IsOptional { get; init; }

    /// <summary>
    /// The <c>ansible_host</c> of the bundle's own Ansible inventory. Null if it is <see cref="Address"/>.
    /// </summary>
    public string? SshHost { get; init; }

    /// <summary>The <c>ansible_user</c> of the bundle's own Ansible inventory. Null if SSH chooses it.</summary>
    public string? SshUser { get; init; }

    /// <summary>Whose paths the host's packages use. Null means Debian's.</summary>
    public OsFamily? OsFamily { get; init; }

    public bool IsRedHat => OsFamily == Topologies.OsFamily.Redhat;

    /// <summary>The directory for generated scripts. It depends on <c>consul.binary</c>.</summary>
    public string ScriptDir => ConsulInstall.FindScriptDir((this as Agent)?.Install.Binary ?? InheritedBinary);

    /// <summary>The <c>consul.binary</c> that a host without an agent inherits, with its placeholders.</summary>
    public string? InheritedBinary { get; init; }

    /// <summary>The name of the agent's unit, or <c>consul-lb</c>. Its other files are named after it.</summary>
    public string Unit => (this as Agent)?.Install.Unit ?? "consul-lb";

    /// <summary>The settings of <c>site</c>, or null without a site.</summary>
    public Site? Site { get; init; }

    /// <summary>The settings of <c>firewall</c>, or null without a firewall.</summary>
    public Firewall? Firewall { get; init; }

    /// <summary>The inventory's <c>firewall.allow</c> if the host has no <c>firewall.tool</c>, by port.</summary>
    public MapValue UnenforcedAllow { get; init; } = MapValue.Empty;

    /// <summary>
    /// Returns the inventory's variables for this host. A function, because only <c>inspect</c> needs them.
    /// </summary>
    public required Func<MapValue> Vars { get; init; }

    /// <summary>The inventory's <c>files</c> for this host, before their templates are expanded.</summary>
    public ImmutableArray<CustomFile> CustomFiles { get; init; } = [];

    /// <summary>The host's directory in the bundle.</summary>
    public string BundlePath => $"{(Pool is null ? "hosts" : "pools")}/{Datacenter}/{Name}";

    /// <summary>
    /// Names the pool in a message, such as "pool of 3 servers" or "pool of clients". Null for a single host.
    /// </summary>
    public string? DescribePool()
    {
        if (Pool is null)
            return null;
        return Role == Role.Server ? $"pool of {Quantity.Format(Size, "server")}" : "pool of clients";
    }

    /// <summary>Names both hosts for a message, with their datacenters if the names are equal.</summary>
    public string DescribeWith(Host other) =>
        Name == other.Name
            ? $"{Name} in {Datacenter} and {other.Name} in {other.Datacenter}"
            : $"{Name} and {other.Name}";

    /// <summary>Whether the inventory has the same host twice, which <c>duplicate-node-name</c> reports.</summary>
    public bool IsDuplicateOf(Host other) =>
        Datacenter == other.Datacenter && string.Equals(Name, other.Name, StringComparison.OrdinalIgnoreCase);
}

/// <summary>The values of <c>os_family</c>.</summary>
public enum OsFamily
{
    Debian,
    Redhat,
}

/// <summary>Positions of the host's settings that aren't in a block. Null for settings that aren't set.</summary>
public readonly record struct HostSources(
    ScalarValue? WanAddress,
    ScalarValue? Zone,
    ScalarValue? Managed,
    ScalarValue? PortOffset,
    ScalarValue? PortSet,
    ScalarValue? Software
)
{
    /// <summary>The host in the inventory, with its groups and traits.</summary>
    public HostEntry? Entry { get; init; }
}
