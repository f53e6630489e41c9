using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/consul/catalog_endpoint.go; github.com/hashicorp/consul issue 12537. Tried with 1.18.2.</remarks>
internal sealed class ServiceAddressUnusable : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var forwarders = topology.DistinctConfigs.Where(StopsAtCname).ToLookup(a => a.Datacenter);
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                if (service["address"].AsLiteral() is not { } address)
                    continue;
                if (FindProblem(defined.Agent, service, address.Text) is { } problem)
                    report(
                        defined.Agent.SpanOf(address),
                        $"Other hosts can't use this service, because {problem}.",
                        "Write only an IP address or a DNS name that other hosts can reach. For the host's own "
                            + "address, write `address: \"${address}\"`.",
                        fileHelp: "Write only an IP address or a DNS name that other hosts can reach.",
                        condition: "address"
                    );
                else if (NeedsRecursor(address.Text, forwarders[defined.Agent.Datacenter].FirstOrDefault()))
                    report(
                        defined.Agent.SpanOf(address),
                        "Hosts with dnsmasq can't resolve this service, because its address is a DNS name. Without "
                            + "`recursors`, Consul answers with only a CNAME record, which dnsmasq doesn't follow.",
                        "Set `recursors` on the agents to your DNS servers. Or give the service an IP address.",
                        condition: "dnsmasq"
                    );
            }

        foreach (var datacenter in topology.Datacenters)
            if (datacenter.Agents.Any(agent => agent.DnsForward?.Resolver == DnsResolver.Unbound))
                CheckHiddenInstances(datacenter, report);
    }

    /// <param name="forwarder">An agent behind dnsmasq that has no recursors, if the datacenter has one.</param>
    private static bool NeedsRecursor(string address, Agent? forwarder) =>
        forwarder is not null && IssueConditions.IsHostName(address) && !DnsService.IsInDomain(forwarder, address);

    /// <remarks>Run with unbound 1.17.1 and Consul 1.22.7.</remarks>
    private static void CheckHiddenInstances(Datacenter datacenter, Report report)
    {
        var instances = AgentDefinitions
            .FromAgent([.. datacenter.Agents])
            .SelectMany(defined => defined.Services, (defined, service) => (defined.Agent, Service: service))
            .Concat(datacenter.External.Select(external => (external.Agent, Service: external.Service.Definition)));
        var byName = instances.GroupBy(i => i.Service.Text("name") ?? "", StringComparer.OrdinalIgnoreCase);
        foreach (var namesakes in byName)
        {
            if (namesakes.DistinctBy(instance => instance.Service.Text("address")).Count() == 1)
                continue;
            var name = namesakes.Key;
            foreach (var (agent, service) in namesakes)
                if (service["address"] is ScalarValue address && IssueConditions.IsHostName(address.Text))
                    report(
                        agent.SpanOf(address),
                        $"Hosts with unbound can miss the other instances of `{name.Truncate()}`, because this "
                            + $"address is a DNS name. Consul answers with a CNAME record, which then hides them.",
                        "Give each instance an IP address.",
                        condition: "unbound"
                    );
        }
    }

    /// <remarks>Run with 1.7.3 and 1.21.4. unbound and systemd-resolved look up the name themselves.</remarks>
    private static bool StopsAtCname(Agent agent) =>
        agent.DnsForward?.Resolver == DnsResolver.Dnsmasq && !DefinitionKeys.IsSet(agent.Config, "recursors");

    private static string? FindProblem(Agent agent, MapValue service, string address)
    {
        if (address is "0.0.0.0" or "::" or "[::]")
            return $"servers reject its address `{address}`";
        if (address.StartsWith("{{", StringComparison.Ordinal))
            return "Consul doesn't expand templates in services";
        if (ServiceAddress.IsLocalOnly(agent, service))
            return $"`{address.Truncate()}` leads to the caller's own host";
        // Programs that use the HTTP API can expect the path of a Unix socket.
        var isSocket = address.StartsWith('/') || address.StartsWith("unix:", StringComparison.Ordinal);
        var isMalformed = address.AsSpan().ContainsAny("[/:") || address.All(c => char.IsAsciiDigit(c) || c == '.');
        return isMalformed && !isSocket && !Address.IsIP(address)
            ? $"`{address.Truncate()}` is neither an IP address nor a DNS name"
            : null;
    }
}
