using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>The values of a host's placeholders, except variables.</summary>
/// <param name="inventory">The bundle's name.</param>
/// <param name="index">The host's number among the hosts of its role in the datacenter, from 1.</param>
internal sealed class HostFacts(string inventory, string datacenter, HostEntry host, int index)
{
    public static readonly ImmutableArray<string> Names =
    [
        "address",
        "ansible_name",
        "datacenter",
        "index",
        "name",
        "node_name",
        "role",
        "zone",
    ];

    public string Name => host.Name;

    /// <inheritdoc cref="HostEntry.ListedVariables"/>
    public IReadOnlyList<string>? ListedVariables => host.ListedVariables;

    /// <summary>The host's <c>ansible_name</c>, before its placeholders are expanded. Null if it has none.</summary>
    public ScalarValue? AnsibleName { get; init; }

    public string Datacenter { get; } = datacenter;

    /// <summary>
    /// The host's address. Null before it is known, and for a host without an address. Empty for an invalid one.
    /// </summary>
    public string? Address { get; set; }

    public string? Zone { get; set; }

    /// <summary>Before its own placeholders are expanded. Null for a host.</summary>
    public Pool? Pool { get; } = host.Pool is null ? null : HostSettingsReader.ReadPool(host.Name, host.Pool, []);

    /// <summary>
    /// Looks up a built-in placeholder. False if there is no such fact. A null means that this host doesn't have it.
    /// </summary>
    public bool TryGet(ReadOnlySpan<char> name, out string? fact)
    {
        fact = name switch
        {
            "address" => Address,
            "datacenter" => Datacenter,
            "index" => host.Pool is null ? index.ToString(CultureInfo.InvariantCulture) : null,
            "name" => inventory,
            "ansible_name" or "node_name" => Pool?.NodeName ?? host.Name,
            "role" => host.Role.Name,
            "zone" => Zone,
            _ => Pool is null ? null : FindStandIn(Pool, name.ToString()),
        };
        return fact is not null || Names.Contains(name.ToString());
    }

    private static string? FindStandIn(Pool pool, string name) =>
        pool.ValueNames.Where(value => Pool.ValuePlaceholder + value == name).Select(pool.StandInFor).FirstOrDefault();
}
