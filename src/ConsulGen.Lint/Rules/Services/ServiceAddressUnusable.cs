namespace ConsulGen.Lint;

/// <remarks>agent/consul/catalog_endpoint.go; github.com/hashicorp/consul issue 12537. Tried with 1.18.2.</remarks>
internal sealed class ServiceAddressUnusable()
    : LintRule("service-address-unusable", Severity.Warning, "Other hosts can't use the address of a service")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (
                    service["address"] is ScalarValue { HasPlaceholders: false, Text.Length: > 0 } address
                    && FindProblem(defined.Agent, service, address.Text) is { } problem
                )
                    report(
                        defined.Agent.SpanOf(address),
                        $"Other hosts can't use this service, because {problem}.",
                        "Remove `address`, so that the service gets the agent's address. Or write only an IP address "
                            + "or a DNS name that other hosts can reach."
                    );
    }

    private static string? FindProblem(Agent agent, MapValue service, string address)
    {
        if (address is "0.0.0.0" or "::" or "[::]")
            return $"servers reject its address `{address}`";
        if (address.StartsWith("{{", StringComparison.Ordinal))
            return "Consul doesn't expand templates in services";
        if (ServiceAddress.IsLocalOnly(agent, service))
            return $"`{TruncatedText.Truncate(address)}` leads to the caller's own host";
        // Programs that use the HTTP API can expect the path of a Unix socket.
        var isSocket = address.StartsWith('/') || address.StartsWith("unix:", StringComparison.Ordinal);
        var isMalformed = address.AsSpan().ContainsAny("[/:") || address.All(c => char.IsAsciiDigit(c) || c == '.');
        return isMalformed && !isSocket && !Address.IsIP(address)
            ? $"`{TruncatedText.Truncate(address)}` is neither an IP address nor a DNS name"
            : null;
    }
}
