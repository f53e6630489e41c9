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
    public static bool IsConfigured(Agent agent) =>
        agent.Config["license_path"] is not null
        || AgentVariable.HasFile(agent)
        || AgentVariable.ListAll(agent).Any(variable => variable.Name is "CONSUL_LICENSE" or "CONSUL_LICENSE_PATH");
}
