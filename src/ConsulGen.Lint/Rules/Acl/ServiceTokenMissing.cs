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
            var withoutToken = datacenter
                .Servers.Concat(datacenter.Clients)
                .Where(a =>
                    a.Acl is { HasServiceToken: false, GetsTokensFromApi: false } acl && (acl.IsOn || acl.HasToken)
                )
                .Select(a =>
                    (
                        Agent: a,
                        Definitions: ListRegistrations(a)
                            .Where(d => !DefinitionKeys.IsSet(d.Definition, "token"))
                            .ToList()
                    )
                )
                .Where(a => a.Definitions.Count > 0)
                .ToList();
            if (withoutToken is not [var (agent, definitions), ..])
                continue;
            var areServices = definitions[0].What == "services";
            var names =
                string.Join(", ", definitions.Select(d => d.Id).Take(3)) + (definitions.Count > 3 ? " and others" : "");
            report(
                definitions[0].Definition.Span.SpanOr(agent),
                $"Servers in {datacenter.Name} reject the registration of {(areServices ? "" : "checks ")}{names} on "
                    + $"{HostList.Summarize([.. withoutToken.Select(b => b.Agent)])}, "
                    + $"because the ACL token is missing.",
                $"Create a token with `{(areServices ? "service" : "node")}:write`. Set "
                    + $"`{agent.Acl.KeyOf(TokenKey(agent))}: {{ secret: service_token }}`, and add "
                    + $"`service_token: {{ env: SERVICE_TOKEN }}` to `secrets`."
            );
        }
    }

    /// <summary>For Envoy's configuration, the agent never uses config_file_service_registration.</summary>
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
                        "Set the service's `token`, or use `acl` at the top of the inventory, which does that."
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
