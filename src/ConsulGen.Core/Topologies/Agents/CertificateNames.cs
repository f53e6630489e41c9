using System.Net;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The names that an agent's certificate must contain. With <c>verify_server_hostname</c>, agents only trust servers
/// whose certificate contains <c>server.&lt;dc&gt;.&lt;domain&gt;</c> (tlsutil/config.go, all versions).
/// </summary>
public static class CertificateNames
{
    /// <summary>
    /// The names that an agent's certificate needs, in the format of openssl, such as <c>DNS:server.dc1.consul</c> or
    /// <c>IP:10.0.0.1</c>, without duplicates. The name of the role is first.
    /// </summary>
    /// <param name="balancers">Load balancers that forward TLS connections to the agent. Callers use their
    /// names.</param>
    public static ImmutableArray<string> ForAgent(Agent agent, IEnumerable<LoadBalancer> balancers)
    {
        var datacenter = agent.Datacenter.ToLowerInvariant();
        var domain = DnsService.DomainOf(agent);
        var names = new List<string>();
        Add(GetRoleName(agent));
        if (agent.IsServer && agent.Mesh.FederatesThroughGateways)
            Add($"{agent.NodeName}.server.{datacenter}.{domain}");
        Add(agent.NodeName);
        foreach (var zone in DnsService.DomainsOf(agent))
            Add($"{agent.NodeName}.node.{datacenter}.{zone}");
        Add(agent.Address);
        Add(agent.Pool?.Api?.DnsSafeHost);
        Add(agent.WanAddress);
        foreach (var key in AddressKeys)
            Add(agent.Config.Text(key));
        foreach (var port in Ports)
            foreach (var bind in Listening.BindsOf(agent, port) ?? [])
                Add(bind);
        Add("localhost");
        Add("127.0.0.1");
        foreach (var balancer in balancers)
        {
            Add(balancer.Name);
            foreach (var address in balancer.Addresses)
                Add(address);
        }

        foreach (var added in ListAdded(agent))
            Add(added.Text);
        return [.. names];

        void Add(string? name)
        {
            if (name is null || Address.IsAny(name) || agent.Pool?.HasStandIns(name) is true)
                return;
            if (Format(name) is { } text && !names.Contains(text))
                names.Add(text);
        }
    }

    /// <summary>The items of the agent's <c>tls.names</c>.</summary>
    public static IEnumerable<ScalarValue> ListAdded(Agent agent) => ListAdded(agent.Security.Tls);

    internal static IEnumerable<ScalarValue> ListAdded(MapValue? tls) =>
        (tls?["names"]).ListItems<ScalarValue>().Where(name => name.Kind != ScalarKind.Null);

    /// <summary>A name in the format of <see cref="ForAgent"/>. Null if a certificate can't have it.</summary>
    public static string? Format(string name)
    {
        if (Address.IsIP(name))
            return "IP:" + FormatLikeOpenssl(Address.Canonical(name));
        return Address.IsName(name is ['*', '.', .. var domain] ? domain : name) ? Dns(name) : null;
    }

    /// <summary>
    /// The name by which callers can verify an external certificate of the agent's HTTPS API. Null if they must use
    /// its address.
    /// </summary>
    public static string? FindExternalName(Agent agent)
    {
        var tls = agent.Tls;
        if (!agent.HasExternalCertificates || tls.Find(TlsSettings.Https, "cert_file") is not { } file)
            return null;
        var isAlsoForRpc = $"{file.Value}" == $"{tls.Find(TlsSettings.Rpc, "cert_file")?.Value}";
        if (agent.IsServer && tls.VerifyServerHostname is not null && isAlsoForRpc)
            return GetRoleName(agent);
        var names = ListAdded(agent).Select(name => name.Text);
        return names.FirstOrDefault(name => Address.IsValid(name) && agent.Pool?.HasStandIns(name) is not true);
    }

    /// <summary>The name that all agents with this role in this datacenter have: <c>server.dc1.consul</c>.</summary>
    public static string GetRoleName(Agent agent) =>
        $"{agent.Role}.{agent.Datacenter.ToLowerInvariant()}.{DnsService.DomainOf(agent)}";

    /// <summary>
    /// Whether the name would let its holder act as a server of a datacenter in which it is none. Names below
    /// <c>server.&lt;dc&gt;.&lt;domain&gt;</c> count too, because mesh gateways use them.
    /// </summary>
    /// <param name="name">In the format of <see cref="ForAgent"/>.</param>
    /// <param name="holder">Null for a program that is no agent.</param>
    public static bool IsReserved(string name, Agent? holder)
    {
        const StringComparison IgnoreCase = StringComparison.OrdinalIgnoreCase;
        if (!name.Contains("server.", IgnoreCase) && !name.Contains('*', StringComparison.Ordinal))
            return false;
        var domain = "." + (holder is null ? "consul" : DnsService.DomainOf(holder));
        var dns = name.Split(':', 2)[1].TrimEnd('.');
        return dns.EndsWith(domain, IgnoreCase)
            && dns[..^domain.Length].Split('.') is [.., "server" or "*", var datacenter]
            && !(holder is { IsServer: true } && datacenter.Equals(holder.Datacenter, IgnoreCase));
    }

    /// <summary>Keys with addresses that others can use for the agent.</summary>
    private static readonly ImmutableArray<string> AddressKeys =
    [
        "advertise_addr",
        "advertise_addr_ipv4",
        "advertise_addr_ipv6",
        "advertise_addr_wan",
        "bind_addr",
    ];

    private static readonly ImmutableArray<string> Ports = ["https", "grpc", "grpc_tls"];

    /// <summary>Consul's own names are in lower case, and Go ignores case.</summary>
    private static string Dns(string name) => "DNS:" + name.ToLowerInvariant();

    /// <summary>IPv6 in openssl's format: eight groups without leading zeros.</summary>
    private static string FormatLikeOpenssl(string address)
    {
        if (!Address.IsIPv6(address))
            return address;
        var bytes = IPAddress.Parse(address).GetAddressBytes();
        return string.Join(
            ':',
            bytes.Chunk(2).Select(b => ((b[0] << 8) | b[1]).ToString("X", CultureInfo.InvariantCulture))
        );
    }
}
