namespace ConsulGen.Lint;

/// <remarks>
/// agent/consul/catalog_endpoint.go, <c>Invalid service address</c>. Tested with 1.6.5, 1.8.4, 1.10.11 and 1.18.2.
/// Sidecars have the address of their service by default (agent/sidecar_service.go).
/// </remarks>
internal sealed class ServiceAddressUnusable()
    : LintRule("service-address-unusable", Severity.Warning, "Other hosts can't use the address of a service")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            CheckHostNames(datacenter, report);
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                if (service["address"] is not ScalarValue { HasPlaceholders: false, Text.Length: > 0 } address)
                    continue;
                var place = address.Span.PlaceOr(defined.Agent);
                if (address.Text is "0.0.0.0" or "::" or "[::]")
                    report(
                        place,
                        $"Servers reject this service, because its address is `{address.Text}`.",
                        "Remove `address`. The default is the address of the agent."
                    );
                else if (address.Text.StartsWith('['))
                    report(
                        place,
                        $"DNS returns a wrong answer for this service, because its address "
                            + $"`{TruncatedText.Truncate(address.Text)}` has brackets.",
                        "Write the address without brackets, or remove it. The default is the address of the agent."
                    );
                else if (address.Text.StartsWith("{{", StringComparison.Ordinal))
                    report(
                        place,
                        "Callers get the text of this template, because Consul doesn't expand templates in services.",
                        "Remove `address`, so that the service gets the agent's address. Or write an IP address."
                    );
                else if (IsMalformed(address.Text))
                    report(
                        place,
                        $"DNS returns no address for this service, because `{TruncatedText.Truncate(address.Text)}` is "
                            + $"neither an IP address nor a DNS name.",
                        "Write only the IP address or the name, without a protocol, port or network mask."
                    );
                else if (DnsService.IsNameOf(service, defined.Agent, address.Text))
                    report(
                        place,
                        $"DNS can't resolve this service, because its address "
                            + $"`{TruncatedText.Truncate(address.Text)}` is its own name in Consul."
                            + $"{LoopEffect(defined.Agent)}",
                        "Set `address` to the IP address of the service."
                    );
                else if (IsHiddenByDomain(defined.Agent, address.Text))
                    report(
                        place,
                        $"DNS returns no address for this service, because `{TruncatedText.Truncate(address.Text)}` is "
                            + $"in Consul's own domain. Consul doesn't ask its recursors for such names.",
                        "Use an IP address, or give Consul a domain of its own, such as `consul.example.com`."
                    );
                // Servers accept other spellings of 0.0.0.0.
                else if (ServiceAddress.IsLocalOnly(defined.Agent, service))
                    report(
                        place,
                        $"Other hosts can't reach this service, because its address is "
                            + $"`{TruncatedText.Truncate(address.Text)}`.",
                        "Remove `address`, so that the service gets the agent's address. Its health checks can still "
                            + "use localhost."
                    );
            }
    }

    /// <remarks>
    /// agent/dns.go, <c>resolveCNAME</c>. Tried with 1.7.3 and 1.21.4. A DNS server outside the inventory can forward
    /// only a part of a shared domain to Consul, and resolve the other names itself.
    /// </remarks>
    private static bool IsHiddenByDomain(Agent agent, string address) =>
        !Address.IsIP(address)
        && DnsService.IsConsulName(agent, address)
        && (
            address.TrimEnd('.').EndsWith(".consul", StringComparison.OrdinalIgnoreCase)
            || agent.Resolver is not null
            || DefinitionKeys.IsSet(agent.Config, "recursors")
        )
        && !address.ToLowerInvariant().Split('.').Any(DnsService.IsKindOfLookup);

    private static string LoopEffect(Agent agent) =>
        agent.Version.Has(Feature.DnsLoopsEnd) ? "" : $" In Consul {agent.Version}, one query crashes the agent.";

    /// <summary>A mistyped IPv4 address, an address with a port or a prefix length, or a URL.</summary>
    /// <remarks>github.com/hashicorp/consul issue 12537; github.com/prometheus/prometheus issue 8438.</remarks>
    private static bool IsMalformed(string address) =>
        !Address.IsIP(address)
        && (
            address.All(c => char.IsAsciiDigit(c) || c == '.')
            || (address.Contains('/', StringComparison.Ordinal) && !IsSocket(address))
            || (address.Split(':') is [_, var port] && port.All(char.IsAsciiDigit))
        );

    /// <summary>Programs that use the HTTP API can expect the path of a Unix socket as the address.</summary>
    private static bool IsSocket(string address) =>
        address.StartsWith('/') || address.StartsWith("unix:", StringComparison.Ordinal);

    /// <remarks>
    /// Without recursors, Consul returns only a CNAME record, which dnsmasq doesn't follow (tried with dnsmasq 2.90).
    /// Programs that ask the agent on port 53 don't either.
    /// github.com/hashicorp/consul issue 20954.
    /// </remarks>
    private static void CheckHostNames(Datacenter datacenter, Report report)
    {
        var callers = datacenter
            .Agents.Where(a =>
                (a.DnsForward is { } resolver ? resolver.Text == "dnsmasq" : a.Ports["dns"] == DnsService.StandardPort)
                && !DefinitionKeys.IsSet(a.Config, "recursors")
            )
            .ToList();
        if (callers is not [var first, ..])
            return;
        var domain = $".{DnsService.DomainOf(first)}";
        var service = datacenter
            .Agents.SelectMany(a => a.Services)
            .FirstOrDefault(s =>
                s.Definition.Text("address")?.TrimEnd('.') is { } name
                && !Address.IsIP(name)
                && Address.IsName(name)
                && !Address.IsLoopback(name)
                && !name.EndsWith(domain, StringComparison.OrdinalIgnoreCase)
            );
        // One finding for all services, because one setting fixes all of them.
        if (service is not null)
            report(
                first.PlaceOf(service.Definition["address"]),
                $"Programs {(first.DnsForward is null ? "that ask" : "on")} {HostList.Summarize(callers)} can't "
                    + $"resolve {DefinitionKeys.Describe(service.Definition)}. Its address is a host name, which "
                    + $"{(first.DnsForward is null ? "Consul doesn't look" : "neither Consul nor dnsmasq looks")} up.",
                "Set `recursors` on these agents, or use an IP address."
            );
    }
}
