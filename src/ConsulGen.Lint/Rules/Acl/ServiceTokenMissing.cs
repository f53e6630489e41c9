using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// For a service in a file, an agent uses the service's token, then config_file_service_registration (since 1.15.0),
/// then the default token, but never acl.tokens.agent: agent/local/state.go, agent/agent.go.
/// </remarks>
internal sealed class ServiceTokenMissing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            if (!datacenter.Servers.Any(s => s.Acl.DeniesByDefault))
                continue;
            CheckProxies(topology.Definitions.Where(d => d.Agent.Datacenter == datacenter.Name), report);
            CheckRegistrations(datacenter, report);
            CheckUnmanagedServices(datacenter, report);
        }
    }

    /// <summary>Reports services that <c>acl</c> gives a token, although another tool writes their file.</summary>
    private static void CheckUnmanagedServices(Datacenter datacenter, Report report)
    {
        var services =
            from agent in datacenter.Agents
            from service in agent.Services
            where !service.IsManaged && service.Definition["token"] is SecretValue
            group (Agent: agent, Service: service) by service.Unmanaged!.Span;
        foreach (var instances in services)
        {
            var (agent, service) = instances.First();
            report.ForHosts(
                instances.Select(instance => instance.Agent).Distinct(),
                _ => instances.Key,
                hosts => $"{Describe(hosts)}, unless the service's file has a token. With `managed: false`, ConsulGen "
                    + $"can't add one.",
                "Remove `managed: false`. Or let the other tool write a `token` with `service:write` into the file, "
                    + "and ignore this finding.",
                condition: "unmanaged-service"
            );

            string Describe(HostList<Agent> hosts) =>
                agent.Version.Has(Feature.FileServiceToken)
                    ? $"The proxy of {service.Id} on {hosts} gets no configuration"
                    : $"Before Consul 1.15, servers reject the registration of {service.Id} on {hosts}";
        }
    }

    private static void CheckRegistrations(Datacenter datacenter, Report report)
    {
        var agents = datacenter.Servers.Concat(datacenter.Clients).Where(LacksDefaultToken);
        var affected = agents.Where(agent => ListRejected(agent).Count > 0).ToList();
        if (affected is not [var first, ..])
            return;
        report.ForHosts(
            affected,
            agent => ListRejected(agent)[0].Definition.Span.SpanOr(agent),
            hosts => $"Servers in {datacenter.Name} reject the registration of {DescribeRejected(hosts.First)} on "
                + $"{hosts}, because the ACL token is missing.",
            hosts => $"Create a token with `{FindRight(hosts.First)}`. Set "
                + $"`agent.{hosts.First.Acl.KeyOf(TokenKey(hosts.First))}: {{ secret: service_token }}`, and add "
                + $"`service_token: {{ env: SERVICE_TOKEN }}` to `secrets`.",
            fileHelp: $"Create a token with `{FindRight(first)}`, and set it as `{first.Acl.KeyOf(TokenKey(first))}`.",
            condition: "registration"
        );

        static string FindRight(Agent agent) =>
            ListRejected(agent)[0].What == "services" ? "service:write" : "node:write";
    }

    private static List<(string What, string Id, MapValue Definition)> ListRejected(Agent agent) =>
        [.. ListRegistrations(agent).Where(one => !DefinitionKeys.IsSet(one.Definition, "token"))];

    private static string DescribeRejected(Agent agent)
    {
        var rejected = ListRejected(agent);
        var names = string.Join(", ", rejected.Select(r => r.Id).Take(3)) + (rejected.Count > 3 ? " and others" : "");
        return rejected[0].What == "services" ? names : "checks " + names;
    }

    /// <summary>Whether the agent uses ACLs, but has no token for definitions that lack their own.</summary>
    private static bool LacksDefaultToken(Agent agent)
    {
        var acl = agent.Acl;
        return !acl.HasServiceToken && !acl.GetsTokensFromApi && (acl.IsOn || acl.HasToken);
    }

    /// <summary>
    /// Reports proxies without a token on agents that have no default token. The token
    /// <c>config_file_service_registration</c> registers them, but the agent never uses it for Envoy's configuration.
    /// </summary>
    private static void CheckProxies(IEnumerable<AgentDefinitions> definitions, Report report)
    {
        var registering = definitions.Where(d => d.Agent.Acl is { HasServiceToken: true, HasDefaultToken: false });
        foreach (var defined in registering)
            foreach (var service in defined.Services.Where(s => DefinitionKeys.HasProxy(s) && Tenancy.IsDefault(s)))
                if ((service["token"] ?? service.At("connect", "sidecar_service", "token")) is null)
                    report(
                        service.Span.SpanOr(defined.Agent),
                        $"The proxy of {DefinitionKeys.Describe(service)} gets no configuration, because its "
                            + $"definition has no token.",
                        "Set the service's `token`, or use `acl` at the top of the inventory, which does that.",
                        fileHelp: "Set the service's `token`.",
                        condition: "proxy"
                    );
    }

    /// <summary>Services, and checks of the node, which need the same token.</summary>
    private static IEnumerable<(string What, string Id, MapValue Definition)> ListRegistrations(Agent agent)
    {
        foreach (var service in agent.AllServices)
            yield return ("services", service.Id, service.Definition);
        foreach (var check in AgentDefinitions.FromAgent(agent).OwnChecks)
            yield return ("checks", (check.Text("id") ?? check.Text("name") ?? "without a name").Truncate(), check);
    }

    private static string TokenKey(Agent agent) =>
        agent.Version.Has(Feature.FileServiceToken) ? AgentToken.ServiceRegistration : "default";
}
