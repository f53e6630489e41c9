using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>A service that an agent registers, with its definition in Consul's keys.</summary>
public sealed record Service(string Id, MapValue Definition)
{
    public string Name => Definition.Text("name") ?? Id;

    /// <summary>False if another tool installs its file. The definition is then only an expectation.</summary>
    public bool IsManaged => Unmanaged is null;

    /// <summary>The <c>false</c> of its <c>managed</c>, with its position. Null for a managed service.</summary>
    public ScalarValue? Unmanaged { get; init; }

    /// <summary>The definition with <c>managed: false</c> if that is set, for <c>inspect</c> and <c>plan</c>.</summary>
    public MapValue Settings => Unmanaged is null ? Definition : Definition.With("managed", Unmanaged);
}

/// <summary>A health check of a service, with the ID that Consul gives it.</summary>
/// <param name="Span">The position of its id, or of the check if it has none.</param>
public sealed record ServiceCheck(string Id, MapValue Definition, SourceSpan Span)
{
    /// <summary>
    /// Lists the checks of a service. Without an id, a check gets <c>service:ID</c>, with a number if there are several
    /// (<c>addServiceInternal</c> of agent/agent.go, all versions). Checks whose id only the host knows are skipped.
    /// </summary>
    public static IEnumerable<ServiceCheck> FromService(MapValue service)
    {
        var checks = AgentDefinitions.ChecksOf(service);
        for (var i = 0; i < checks.Length; i++)
        {
            var check = checks[i];
            if (check["id"].AsLiteral() is { Kind: not ScalarKind.Null } id)
            {
                yield return new ServiceCheck(id.Text, check, id.Span);
            }
            else if (check["id"] is null && DefinitionKeys.IdOf(service) is { } serviceId)
            {
                var number = checks.Length > 1 ? string.Create(CultureInfo.InvariantCulture, $":{i + 1}") : "";
                yield return new ServiceCheck($"service:{serviceId.Text}{number}", check, check.Span);
            }
        }
    }

    /// <summary>Lists the checks in an agent's own configuration. Their ID is their name by default.</summary>
    /// <param name="serviceId">Null for the checks of the node, which count for each of its services.</param>
    public static IEnumerable<ServiceCheck> FromAgent(Agent agent, string? serviceId) =>
        from check in AgentDefinitions.ChecksOf(agent.Config)
        where (check.Text("service_id") ?? "") == (serviceId ?? "")
        select new ServiceCheck(check.Text("id") ?? check.Text("name") ?? "", check, check.Span);
}

/// <summary>A service on a machine without an agent. An agent on another machine registers and checks it.</summary>
/// <param name="Agent">An agent of the same datacenter.</param>
public sealed record ExternalService(string Machine, string Address, Agent Agent, Service Service);
