using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>The fields by which the engine's <c>policy/services.py</c> notices a replaced service.</summary>
internal static class ServiceDefinitions
{
    /// <returns>By the IDs of the services. Null if the agent has none.</returns>
    public static JsonObject? Describe(Agent agent)
    {
        var described = new JsonObject();
        foreach (var service in agent.Services.Where(service => service.IsManaged))
            if (Tenancy.IsDefault(service.Definition) && DefinitionKeys.IdOf(service.Definition) is { } id)
                described[id.Text] = Describe(service);
        return described.Count > 0 ? described : null;
    }

    /// <summary>Leaves out secrets, and values that Consul chooses or converts.</summary>
    private static JsonObject Describe(Service service)
    {
        var definition = service.Definition;
        var checks = new JsonObject();
        foreach (var check in ServiceCheck.FromService(definition))
            checks[check.Id] = FindType(check.Definition);
        return JsonLines.Map(
            ("name", service.Name),
            ("port", definition["port"] is null && definition["ports"] is null ? 0 : definition.Number("port")),
            ("address", definition["address"] is null ? "" : definition.Text("address")),
            ("tags", HasFixedTags(definition) ? JsonLines.List(definition["tags"]?.Texts() ?? []) : null),
            ("checks", checks)
        );
    }

    private static bool HasFixedTags(MapValue service) =>
        service["enable_tag_override"] is null or ScalarValue { Text: "false" }
        && service["tags"] is null or ListValue
        && service["tags"].ListItems<Value>().All(tag => tag is ScalarValue { Kind: ScalarKind.String });

    /// <remarks><c>CheckType.Type</c> in agent/structs/check_type.go.</remarks>
    private static string FindType(MapValue check) =>
        DefinitionKeys.FindCheckType(check) switch
        {
            "args" => DefinitionKeys.IsSet(check, "docker_container_id") ? "docker" : "script",
            null => DefinitionKeys.IsSet(check, "ttl") ? "ttl" : "alias",
            var type => type,
        };
}
