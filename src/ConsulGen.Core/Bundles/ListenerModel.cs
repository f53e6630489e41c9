using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>A listener of a load balancer, in the templates of nginx and haproxy.</summary>
internal sealed class ListenerModel(LoadBalancer balancer, Listener listener, string prefix) : ITemplateModel
{
    /// <summary>HAProxy multiplies an ID by 4,096 in 32 bits, so larger IDs would overflow.</summary>
    private const int MaxServerId = 999_999;

    /// <summary>Unique on the machine, such as <c>consul_servers_http</c>.</summary>
    public string Name => $"{prefix}_{Role}_{Port}";

    /// <summary>Consul's name of the port, such as <c>http</c>.</summary>
    public string Port => listener.Name.Name;

    /// <summary><c>servers</c> or <c>clients</c>.</summary>
    public string Role => listener.Role.Key;

    public string Datacenter => balancer.Datacenter;

    /// <summary>The addresses that it listens on, each with its port.</summary>
    public IEnumerable<string> Addresses => balancer.Addresses.Select(a => Address.WithPort(a, listener.Port));

    public List<BackendModel> Backends
    {
        get
        {
            var endpoints = listener.Backends.Select(agent => Listening.EndpointFromOutside(agent, Port)).ToList();
            var ids = AssignIds(endpoints);
            return [.. listener.Backends.Zip(endpoints, (agent, at) => new BackendModel(agent.Name, at, ids[at]))];
        }
    }

    /// <summary>How long a connection can be idle. It is longer than a blocking query.</summary>
    public int TimeoutMinutes => listener.TimeoutMinutes;

    /// <summary>Whether haproxy can ask the backends for their leader.</summary>
    public bool ChecksLeader => Connections.ChecksLeader(balancer, listener);

    /// <summary>Whether all connections from one address go to the same agent.</summary>
    public bool PinsCallers => balancer.PinsCallers(listener);

    /// <summary>Whether the inventory chooses how nginx balances.</summary>
    public bool HasOwnBalancing => Overrides(upstream: true).Entries.Any(e => NginxDirectives.IsBalancing(e.Key));

    /// <summary>The size of nginx's shared state. A server needs less than a kilobyte (nginx 1.22).</summary>
    public int ZoneKilobytes => ComputeZoneKilobytes(listener.Backends.Length);

    /// <summary>For DNS over UDP, where each server is also a backup.</summary>
    public int UdpZoneKilobytes => ComputeZoneKilobytes(2 * listener.Backends.Length);

    /// <param name="balancers">All load balancers that share a proxy.</param>
    public static List<ListenerModel> FromLoadBalancers(ImmutableArray<LoadBalancer> balancers) =>
        [
            .. from balancer in balancers
            from listener in balancer.Listeners
            select new ListenerModel(balancer, listener, ProxyNames.Prefix(balancer, balancers)),
        ];

    /// <summary>The inventory's directives for nginx's upstream or server.</summary>
    public MapValue Overrides(bool upstream) => NginxOverrides.Find(balancer.Nginx, listener.Name, upstream);

    /// <summary>Rounds up to 512 kB, 4 MB, 32 MB and so on, so that one more backend rarely changes a size.</summary>
    internal static int ComputeZoneKilobytes(int servers)
    {
        var size = 512;
        while (size < 64 + (2 * servers))
            size *= 8;
        return size;
    }

    /// <summary>
    /// Derives each backend's ID from its endpoint, with FNV-1a. HAProxy refuses to start if two IDs are equal, so the
    /// later endpoint in ordinal order then gets the next free one.
    /// </summary>
    private static Dictionary<string, int> AssignIds(IEnumerable<string> endpoints)
    {
        var ids = new Dictionary<string, int>();
        var taken = new HashSet<int>();
        foreach (var endpoint in endpoints.Distinct().Order(StringComparer.Ordinal))
        {
            var hash = 2166136261;
            foreach (var character in endpoint)
                hash = unchecked((hash ^ character) * 16777619);
            var id = (int)(hash % MaxServerId) + 1;
            while (!taken.Add(id))
                id = (id % MaxServerId) + 1;
            ids[endpoint] = id;
        }

        return ids;
    }
}

/// <param name="Address">With its port.</param>
/// <param name="Id">Its position in HAProxy's consistent hash. It doesn't depend on the other backends.</param>
internal sealed record BackendModel(string Name, string Address, int Id) : ITemplateModel;
