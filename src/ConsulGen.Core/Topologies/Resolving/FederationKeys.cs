using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>Agent keys that follow from <see cref="Federation"/>.</summary>
/// <param name="gateways">Mesh gateways in front of servers, with the addresses for other
/// datacenters.</param>
internal sealed class FederationKeys(
    Federation federation,
    WanMembers members,
    ImmutableArray<(string Datacenter, string Address)> gateways
)
{
    private static readonly MapValue Connect = MapValue.Derived(
        ("enable_mesh_gateway_wan_federation", true),
        ("enabled", true)
    );

    private static readonly MapValue Enabled = MapValue.Derived(("enabled", true));

    private readonly Dictionary<string, ListValue> _gateways = [];

    /// <summary>
    /// The primary datacenter if the inventory names none: the first by name that is connected to the others.
    /// </summary>
    /// <remarks>Before 1.4.0, only acl_datacenter names the primary. It would also turn ACLs on, so it isn't
    /// derived.</remarks>
    public string? PrimaryFor(DerivedKeys.Member member, MapValue declared)
    {
        if (!IsFederated(member) || !member.Version.Has(Feature.PrimaryDatacenterKey))
            return null;
        return PrimaryDatacenter.NamedIn(declared) is null ? members.Names[0] : null;
    }

    /// <summary>Whether servers have WAN join lists. Consul refuses them together with gateways.</summary>
    public bool Joins(MapValue declared) =>
        federation == Federation.Wan && declared.Map("connect").Flag("enable_mesh_gateway_wan_federation") is not true;

    /// <summary>A server's <c>connect</c>. Null if nothing is derived.</summary>
    public MapValue? ConnectOf(DerivedKeys.Member member) =>
        member.IsServer && LeadsThroughGateways(member) ? Connect : PeeringOf(member);

    /// <summary>A server's <c>peering</c>. It also needs the mesh CA, for its certificate.</summary>
    public MapValue? PeeringOf(DerivedKeys.Member member) =>
        member.IsServer && federation == Federation.Peering && member.Version.Has(Feature.PeeringByDefault)
            ? Enabled
            : null;

    /// <summary>
    /// A server's <c>addresses</c>, which make the port for peers listen on the server's own address. A peering token
    /// names that address, but by default the port listens only on <c>client_addr</c> (run with 1.21.4). Null if no
    /// change is needed.
    /// </summary>
    public MapValue? AddressesOf(DerivedKeys.Member member, MapValue declared)
    {
        if (PeeringOf(member) is null || !member.Ports.GrpcTls.IsOpen)
            return null;
        var listed = declared.Text("client_addr") ?? "127.0.0.1";
        var own = Address.IsIP(member.Address) ? member.Address : "0.0.0.0";
        return listed.Split(' ').Any(address => address is "0.0.0.0" or "::" || address == own)
            ? null
            : MapValue.Derived(("grpc_tls", own == "0.0.0.0" ? own : $"{listed} {own}"));
    }

    /// <summary>
    /// A server's <c>primary_gateways</c>: the inventory's gateways in the primary datacenter. Null if there are none,
    /// or if the server is in the primary itself.
    /// </summary>
    public ListValue? PrimaryGateways(DerivedKeys.Member member, MapValue declared)
    {
        if (!member.IsServer || !LeadsThroughGateways(member) || gateways.IsEmpty)
            return null;
        var primary = PrimaryDatacenter.NamedIn(declared) ?? members.Names[0].ToLowerInvariant();
        if (PrimaryDatacenter.IsPrimary(member.Datacenter, primary))
            return null;
        if (!_gateways.TryGetValue(primary, out var known))
            _gateways[primary] = known = ListValue.From(
                gateways.Where(g => PrimaryDatacenter.IsPrimary(g.Datacenter, primary)).Select(g => g.Address)
            );
        return known.Items.IsEmpty ? null : known;
    }

    private bool IsFederated(DerivedKeys.Member member) =>
        members.Names.Length > 1
        && federation is Federation.Wan or Federation.MeshGateways
        && !members.IsCutOff(member.Datacenter);

    private bool LeadsThroughGateways(DerivedKeys.Member member) =>
        IsFederated(member)
        && federation == Federation.MeshGateways
        && member.Version.Has(Feature.MeshGatewayFederation);
}

/// <summary>
/// The datacenters that can reach each other. If all servers of a datacenter disable the WAN port, it can't reach a
/// primary elsewhere and must be its own primary. Otherwise, its CA and ACLs would never start (tried with 1.18.2).
/// </summary>
internal sealed class WanMembers
{
    private readonly HashSet<string> _cutOff;
    private readonly bool _areSeparate;

    /// <param name="portOf">A host's setting for serf_wan. Null if there is none.</param>
    public WanMembers(Inventory inventory, Func<DatacenterEntry, HostEntry, int, Value?> portOf)
    {
        _areSeparate = inventory.Federation.AreSeparate;
        var withServers = inventory.Datacenters.Where(d => d.Hosts.Any(h => h.Role == Role.Server)).ToList();
        _cutOff = [.. withServers.Where(AllServersLackWan).Select(d => d.Name)];
        Names = [.. withServers.Select(d => d.Name).Where(d => !_cutOff.Contains(d))];

        bool AllServersLackWan(DatacenterEntry datacenter)
        {
            var servers = HostReferences.Indexed(datacenter).Where(h => h.Host.Role == Role.Server);
            return servers.All(server => IsOff(portOf(server.Datacenter, server.Host, server.Index)));
        }

        static bool IsOff(Value? port) =>
            port is ScalarValue { Text: var text } && (text == "0" || text.StartsWith('-'));
    }

    /// <summary>Datacenters with a reachable server, in ordinal order.</summary>
    public ImmutableArray<string> Names { get; }

    /// <summary>The primary datacenter if the inventory names none. Without any servers, it is this one.</summary>
    public string PrimaryOf(string datacenter) =>
        _areSeparate || IsCutOff(datacenter) ? datacenter : Names.FirstOrDefault() ?? datacenter;

    /// <summary>Whether the datacenter has servers, but none with a WAN port.</summary>
    public bool IsCutOff(string datacenter) => _cutOff.Contains(datacenter);
}
