namespace ConsulGen.Lint;

/// <remarks>Clients expect their own domain in the certificates of servers: tlsutil/config.go, all releases.</remarks>
internal sealed class ClientDomainDiffers()
    : LintRule("client-domain-differs", Severity.Warning, "A client and its servers have different DNS domains")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            if (datacenter.Servers is not [var server, ..])
                continue;
            // Another rule reports servers with different domains.
            var domains = datacenter.Servers.Select(DnsService.DomainOf).ToHashSet(StringComparer.Ordinal);
            foreach (
                var different in datacenter
                    .Clients.Where(c => !domains.Contains(DnsService.DomainOf(c)))
                    .Select(c => (Client: c, Consequence: ConsequenceFor(c, server)))
                    .Where(c => c.Consequence is not null)
                    .GroupBy(c => (c.Client.SpanOf(c.Client.Config["domain"]), c.Consequence))
            )
                report(
                    different.Key.Item1,
                    $"{HostList.Summarize([.. different.Select(d => d.Client)])} "
                        + $"{(different.Count() == 1 ? "uses" : "use")} the domain "
                        + $"`{TruncatedText.Truncate(DnsService.DomainOf(different.First().Client))}`, but servers use "
                        + $"`{TruncatedText.Truncate(DnsService.DomainOf(server))}`. {different.Key.Consequence}",
                    "Set the same `domain` for all agents. For a second domain, use `alt_domain`."
                );
        }
    }

    private static string? ConsequenceFor(Agent client, Agent server)
    {
        if (client.Tls.VerifyServerHostname is not null)
            return "The client rejects the servers' certificates, because it expects its own domain in them.";
        return DnsService.DomainsOf(client).Contains(DnsService.DomainOf(server))
            ? null
            : "A DNS name that works on the servers fails on this client.";
    }
}
