using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Servers' certificates have the name <c>server.&lt;datacenter&gt;.&lt;domain&gt;</c>: Consul's documentation "TLS
/// encryption"; github.com/hashicorp/consul issue 3641.
/// </summary>
internal sealed class DnsDomainChanged : RiskRule
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["agent.alt_domain", "agent.domain"];

    /// <summary>
    /// Judges a new <c>alt_domain</c> only if it contains "consul". Agents stop forwarding the names below that domain,
    /// and any other domain may already be in use.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.Key == "agent.domain"
        || difference.OldHost is null
        || difference.AddedTexts.All(domain => domain.Contains("consul", StringComparison.OrdinalIgnoreCase));

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
            Check(datacenter, change, report);
    }

    private static void Check(DatacenterChange datacenter, TopologyChange change, Report report)
    {
        var agents = change.Pairs.AgentsIn(datacenter).FindKept((was, becomes) =>
            DnsService.DomainOf(was) != DnsService.DomainOf(becomes)
        );
        if (agents is not [{ Old: { } before, New: { } after } first, ..])
            return;
        // Running agents, with the old settings, reject the new certificates.
        var isVerified = agents.Any(a => a.Old is { } old && old.Tls.VerifyServerHostname is not null);
        var old = DnsService.DomainOf(before);
        var next = DnsService.DomainOf(after);
        var keepsNames = agents.TrueForAll(agent => DnsService.DomainsOf(agent.Agent).Contains(old));
        var users = keepsNames ? [] : FindUsers(agents, change);
        var names = keepsNames
            ? "The old names resolve only as long as `alt_domain` has that domain."
            : $"Names like `web.service.{old}` stop resolving.{LookupRisk.DescribeUsers(users, "them")}";
        var certificates = isVerified ? $" Agents reject the certificates for `server.{datacenter.Name}.{old}`." : "";
        report(
            isVerified ? Severity.Error : Severity.Warning,
            first.SpanOf("domain"),
            $"The DNS domain of {datacenter.Name} will change from {old} to {next}. {names}{certificates}",
            (isVerified ? "First give the servers certificates for both domains. " : "")
                + $"Set `agent.alt_domain: {next}` (Consul {Feature.AltDomain.Since} and later), and move all programs "
                + "to the new names. Change `domain` last, in place of `alt_domain`"
                + (isVerified ? ", and accept this risk." : "."),
            agents.Select(a => a.Name),
            users: users.Select(lookup => lookup.User)
        );
    }

    /// <summary>The programs on these agents that ask through DNS, and the keys that have the old domain.</summary>
    private static List<Lookup> FindUsers(List<AgentChange> agents, TopologyChange change)
    {
        var datacenter = agents[0].Agent.Datacenter;
        var hosts = agents.Select(agent => agent.Old!.Name).ToHashSet();
        var updatedKeys = change.Pairs.Lookups.Where(lookup => lookup.New.Kind == LookupKind.KeyValue);
        return
        [
            .. from lookup in change.OldOf(datacenter).Effects.Lookups.Except(updatedKeys.Select(key => key.Old))
            where lookup.UsesDns && lookup.Datacenter == datacenter
            where lookup.Hosts.Count == 0 || lookup.Hosts.Any(host => hosts.Contains(host.Name))
            select lookup,
        ];
    }
}
