using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>An agent's DNS server, as programs on its host reach it.</summary>
public sealed record DnsService(string Address, int Port)
{
    /// <summary>The port of resolvers.</summary>
    public const int StandardPort = 53;

    /// <summary>Without one of these or an SRV label, Consul answers NXDOMAIN (agent/dns.go, 2.1.1).</summary>
    private static readonly string[] LookupLabels =
        ["addr", "api-gateway", "connect", "ingress", "node", "query", "service", "virtual"];

    /// <summary>
    /// Where the agent answers DNS queries from its own host, or null if DNS is off, or if only the host knows the
    /// address.
    /// </summary>
    public static DnsService? FromAgent(Agent agent) =>
        agent.Ports.Dns.IsOpen && Listening.LocalAddressOf(agent, "dns") is { } address
            ? new DnsService(address, agent.Ports.Dns.Number)
            : null;

    /// <summary>
    /// The agent's DNS domain, in lower case, without dots at its ends. An empty domain means all names, as in Consul.
    /// </summary>
    public static string DomainOf(Agent agent) => Domain(agent, "domain") ?? "consul";

    /// <summary><c>domain</c> and <c>alt_domain</c> (since 1.5.2).</summary>
    public static ImmutableArray<string> DomainsOf(Agent agent) =>
        Domain(agent, "alt_domain") is { } second && second != DomainOf(agent)
            ? [DomainOf(agent), second]
            : [DomainOf(agent)];

    /// <summary>Whether the name is a lookup that Consul can answer, such as <c>web.service.consul</c>.</summary>
    public static bool IsConsulName(Agent agent, string name) =>
        DomainsOf(agent).Any(domain =>
            name.TrimEnd('.').ToLowerInvariant() is var lower
            && lower.EndsWith("." + domain, StringComparison.Ordinal)
            && lower[..^domain.Length].Split('.').Any(label => LookupLabels.Contains(label) || label is ['_', ..])
        );

    /// <summary>Whether the name is in the agent's domain, so that it never asks its recursors for it.</summary>
    public static bool IsInDomain(Agent agent, string name) =>
        DomainsOf(agent).Any(domain => name.TrimEnd('.').EndsWith("." + domain, StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether the name finds all instances of the service in the agent's datacenter, without a tag.</summary>
    public static bool IsNameOf(MapValue service, Agent agent, string name) =>
        name.Contains(".service.", StringComparison.OrdinalIgnoreCase)
        && DomainsOf(agent)
            .SelectMany(domain => (string[])[domain, $"{agent.Datacenter}.{domain}"])
            .Select(suffix => $"{service.Text("name")}.service.{suffix}")
            .Contains(name.TrimEnd('.'), StringComparer.OrdinalIgnoreCase);

    private static string? Domain(Agent agent, string key) =>
        agent.Config.Text(key)?.Trim('.').ToLowerInvariant() is { Length: > 0 } domain ? domain : null;
}
