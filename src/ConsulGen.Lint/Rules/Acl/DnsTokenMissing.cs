using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// DNS uses acl.tokens.dns (since 1.17.0) or else the default token; github.com/hashicorp/consul issue 10723.
/// </remarks>
internal sealed class DnsTokenMissing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // DNS needs no token of its own if the anonymous token may look up services.
        if (topology.AclDefinitions.Anonymous is not null && topology.Effects.Rights.Holders.Any(AnswersDns))
            return;

        foreach (var datacenter in topology.Datacenters)
            Check(datacenter, report);
    }

    private static bool AnswersDns(TokenHolder holder) =>
        holder.User == ConsulUser.Anonymous && (holder.HasUnknownRights || holder.Rights.Grants.AllowLookups());

    private static void Check(Datacenter datacenter, Report report)
    {
        if (datacenter.Servers.FirstOrDefault(s => s.Acl.DeniesByDefault) is not { } server)
            return;
        var agents = datacenter.Servers.Concat(datacenter.Clients).ToList();
        var supportsDnsToken = server.Acl.DnsTokenKey is not null;
        var needsToken = agents.Exists(agent => agent.Ports.Dns.IsOpen && (supportsDnsToken || IsDnsUsed(agent)));
        if (!needsToken)
            return;
        if (agents.Exists(agent => agent.Acl.HasDnsToken || agent.Acl.GetsTokensFromApi))
            return;
        report(
            server.Acl.DefaultPolicy?.Span.SpanOr(server) ?? server.Span,
            $"Agents in {datacenter.Name} have no ACL token for DNS. All DNS lookups return NXDOMAIN, unless the "
                + $"anonymous token can read nodes and services.",
            server.Acl.DnsTokenKey is { } key
                ? $"Create a token that can read all nodes and services. Set `agent.{key}: {{ secret: dns_token }}`, "
                    + $"and add `dns_token: {{ env: DNS_TOKEN }}` to `secrets`."
                : $"Let the anonymous token read all nodes and services. Or set `agent.{server.Acl.KeyOf("default")}` "
                    + $"to a token with only these rights.",
            fileHelp: $"Create a token that can read all nodes and services, and set it as "
                + $"`{server.Acl.DnsTokenKey ?? server.Acl.KeyOf("default")}`."
        );
    }

    /// <summary>
    /// Whether the agent's settings show that it surely serves DNS. Before 1.17.0, only such agents are reported,
    /// because most clusters use the anonymous token for DNS, which the inventory doesn't show.
    /// </summary>
    private static bool IsDnsUsed(Agent agent) =>
        agent.DnsForward is not null
        || agent.Ports.Dns.Number == DnsService.StandardPort
        || DefinitionKeys.IsSet(agent.Config, "recursors");
}
