using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Servers' certificates have the name <c>server.&lt;datacenter&gt;.&lt;domain&gt;</c>: Consul's documentation "TLS
/// encryption"; github.com/hashicorp/consul issue 3641.
/// </summary>
internal sealed class DnsDomainChanged : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.alt_domain", "agent.domain"];

    /// <summary>Agents stop forwarding the names below a new domain, and others may use those names.</summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.Key == "agent.domain"
        || difference.OldHost is null
        || difference.AddedTexts.All(domain => domain.Contains("consul", StringComparison.OrdinalIgnoreCase));

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var agents = datacenter.Agents.FindKept((was, becomes) =>
            DnsService.DomainOf(was) != DnsService.DomainOf(becomes)
        );
        if (agents is not [{ Old: { } before, New: { } after } first, ..])
            return;
        // Running agents, with the old settings, reject the new certificates.
        var isVerified = agents.Any(a => a.Old is { } old && old.Tls.VerifyServerHostname is not null);
        var old = DnsService.DomainOf(before);
        var next = DnsService.DomainOf(after);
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
                + "to the new names. Change `domain` last, in place of `alt_domain`"
                + (isVerified ? ", and accept this risk." : "."),
            agents.Select(a => a.Name)
        );
    }
}
