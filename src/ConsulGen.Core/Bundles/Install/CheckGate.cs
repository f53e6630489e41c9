using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The health checks of one service on one agent. If they change, the engine waits until they have run, because a
/// reload keeps each check's last status (<c>restoreCheckState</c> of agent/agent.go).
/// </summary>
/// <param name="Service">Its name. Empty for the checks of the node.</param>
/// <param name="Hash">Of their definitions: 8 hex digits.</param>
/// <param name="Seconds">After this time, a check that fails is critical.</param>
public sealed record CheckGate(string Service, string Hash, int Seconds)
{
    /// <summary>Consul's default timeout for network checks, in seconds (agent/checks/check.go).</summary>
    private const double NetworkTimeout = 10;

    /// <summary>Consul's default timeout for script checks, in seconds.</summary>
    private const double ScriptTimeout = 30;

    public static IEnumerable<CheckGate> FromAgent(Agent agent)
    {
        var definitions = ListOwnDefinitions(agent);
        if (definitions.Checks.IsEmpty)
            return [];
        return ListChecks(definitions).GroupBy(c => c.Service, c => c.Check).Select(Create);
    }

    /// <summary>
    /// The gates for hosts that install an export themselves, and can therefore all reload at once. Unlike in
    /// <see cref="FromAgent(Agent)"/>, each sidecar has a gate, and a hash also covers the service's ID, because a new
    /// ID starts the checks anew.
    /// </summary>
    public static IEnumerable<CheckGate> ForExport(Agent agent)
    {
        var definitions = ListOwnDefinitions(agent);
        var parts = ListChecks(definitions).ToList();
        foreach (var service in definitions.Services)
        {
            var name = service.Text("name") ?? "";
            if (DefinitionKeys.IdOf(service) is { } id && parts.Exists(part => part.Service == name))
                parts.Add((name, MapValue.InOrder(("id", id))));
            if (service.At("connect", "sidecar_service") is not MapValue sidecar)
                continue;

            // By default, Consul checks a sidecar's port every 10 s (agent/sidecar_service.go).
            var defaultCheck = MapValue.InOrder(
                ("interval", ScalarValue.From("10s")),
                ("port", sidecar["port"] ?? MapValue.Empty)
            );
            foreach (var check in AgentDefinitions.ChecksOf(sidecar).DefaultIfEmpty(defaultCheck))
                parts.Add((sidecar.Text("name") ?? name + "-sidecar-proxy", check));
        }

        return parts.GroupBy(part => part.Service, part => part.Check).Select(Create);
    }

    /// <summary>A deployment doesn't wait for the checks of a service that another tool installs.</summary>
    private static AgentDefinitions ListOwnDefinitions(Agent agent)
    {
        var own = agent.Services.RemoveAll(service => !service.IsManaged);
        return AgentDefinitions.FromAgent(own == agent.Services ? agent : agent with { Services = own });
    }

    private static IEnumerable<(string Service, MapValue Check)> ListChecks(AgentDefinitions definitions)
    {
        var ofServices =
            from service in definitions.Services
            from check in AgentDefinitions.ChecksOf(service)
            select (Service: service.Text("name") ?? "", Check: check);
        var ofAgent = definitions.OwnChecks.Select(check => (Service: FindService(check), Check: check));
        return ofServices.Concat(ofAgent);

        string FindService(MapValue check) =>
            definitions.Services.FirstOrDefault(s => DefinitionKeys.IdOf(s)?.Text == check.Text("service_id"))
                ?.Text("name") ?? "";
    }

    private static CheckGate Create(IGrouping<string, MapValue> checks)
    {
        var texts = checks.Select(c => JsonWriter.Write((MapValue)SecretsTemplate.ReplaceSecretsWithNames(c)));
        return new(checks.Key, new Content(string.Concat(texts)).Hash[..8], checks.Max(CountSeconds));
    }

    /// <summary>
    /// The longest time until a failing check is critical. Its first run can take a whole interval to start. A TTL
    /// check has no interval, and gives 0.
    /// </summary>
    private static int CountSeconds(MapValue check)
    {
        if (GoDuration.Seconds(check.Text("interval")) is not { } interval)
            return 0;
        var defaultTimeout = check["args"] is null ? NetworkTimeout : ScriptTimeout;
        var timeout = GoDuration.Seconds(check.Text("timeout")) ?? defaultTimeout;
        var runs = Math.Max(1, check.Number("failures_before_critical") ?? 1);
        return (int)Math.Min(int.MaxValue, Math.Ceiling(runs * (interval + timeout)));
    }
}
