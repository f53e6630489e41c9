using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The license of Consul Enterprise: <c>license_path</c>, or <c>CONSUL_LICENSE</c> or <c>CONSUL_LICENSE_PATH</c> in the
/// environment.
/// </summary>
internal static class License
{
    /// <summary>
    /// Whether the agent can have a license. Any <c>EnvironmentFile</c> counts, because it can contain one.
    /// </summary>
    public static bool IsConfigured(Agent agent)
    {
        if (agent.Config["license_path"] is not null)
            return true;
        if (agent.Install.Supervisor)
            return IsIn(agent.Supervisor["environment"]);
        var service = agent.Systemd.Map("Service");
        return service["EnvironmentFile"] is not null || IsIn(service["Environment"]);
    }

    private static bool IsIn(Value? environment) =>
        environment is not null
        && environment.Leaves().Any(value =>
            value is not ScalarValue words || words.Text.Contains("CONSUL_LICENSE", StringComparison.Ordinal)
        );
}
