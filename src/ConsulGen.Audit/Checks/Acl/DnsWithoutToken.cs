using ConsulGen.Core.Consul;

namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issue 1038.</remarks>
internal sealed class DnsWithoutToken : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.AnonymousGrants) is not { } anonymousGrants)
            return;
        if (run.Model.Cluster.Datacenters.Any(d => d.Tokens.Value is { HasManagedDnsToken: true }))
            return;
        // The servers answer the lookups, so their default policy decides. Clients stand in if no server is readable.
        var readable = datacenter.Agents.Where(agent => agent.Settings.Value is not null).ToList();
        var deciders = readable.Exists(agent => agent.IsServer) ? readable.FindAll(agent => agent.IsServer) : readable;
        var deniesByDefault = deciders.Exists(agent => agent.Settings.Value!["acl.default_policy"] == "deny");
        foreach (var (agent, defaultGrants) in run.ReadEach(a => a.DefaultGrants))
        {
            if (run.Read(agent.Settings, agent) is not { } settings)
                continue;
            if (!deniesByDefault || settings["addresses.dns"] is null)
                continue;
            // Without a default token, DNS uses the anonymous one.
            var grants = defaultGrants.Count > 0 ? defaultGrants : anonymousGrants;
            if (grants.AllowLookups())
                continue;
            run.Report(
                "DNS answers NXDOMAIN for healthy services, unless the agent has a DNS token. Consul doesn't show "
                    + "that token, which may have been set through the API.",
                "Look up a service. If that fails, set `acl.tokens.dns` to a token that reads nodes and services.",
                agent
            );
        }
    }
}
