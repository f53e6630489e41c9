namespace ConsulGen.Plan;

/// <summary>
/// Servers' certificates have the name <c>server.&lt;datacenter&gt;.&lt;domain&gt;</c>: Consul's documentation "TLS
/// encryption"; github.com/hashicorp/consul issue 3641.
/// </summary>
internal sealed class DnsDomainChanged()
    : RiskRule("dns-domain-changed", Severity.Error, "The domain of DNS names and server certificates changes")
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var agents = datacenter
                .Agents.Where(a =>
                    a is { Old: { } was, New: { } becomes } && DnsService.DomainOf(was) != DnsService.DomainOf(becomes)
                )
                .ToList();
            if (agents is not [{ Old: { } before, New: { } after } first, ..])
                continue;
            // Running agents, with the old settings, reject the new certificates.
            var isVerified = agents.Any(a => a.Old is { } old && old.Tls.VerifyServerHostname is not null);
            var (old, next) = (DnsService.DomainOf(before), DnsService.DomainOf(after));
            report(
                isVerified ? Severity.Error : Severity.Warning,
                first.SpanOf("domain"),
                $"The DNS domain of {datacenter.Name} will change from {old} to {next}. Names like "
                    + $"`web.service.{old}` stop resolving"
                    + (
                        isVerified
                            ? $", and agents reject server certificates for `server.{datacenter.Name}.{old}`."
                            : "."
                    ),
                (isVerified ? "First give the servers certificates for both domains. " : "")
                    + $"Set `alt_domain: {next}` (Consul {Feature.AltDomain.Since} and later), and move all programs "
                    + "to the new names. Change `domain` last.",
                agents.Select(a => a.Name)
            );
        }
    }
}
