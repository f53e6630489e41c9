using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The number of open files that an agent needs. Consul refuses to start if the limit is below the connections of one
/// HTTP client plus 20 (agent/config/agent_limits.go, since 1.8.0).
/// </summary>
public static class RequiredFileLimit
{
    /// <summary>Files that an agent needs in addition to the HTTP connections.</summary>
    public const long Overhead = 20;

    /// <summary>0 if the agent doesn't check its limit.</summary>
    public static long ForAgent(Agent agent) =>
        agent.Version.Has(Feature.FileLimitChecked) && HttpConnectionLimit.ForAgent(agent) is { } connections
            ? connections + Overhead
            : 0;
}

/// <summary><c>limits.http_max_conns_per_client</c>, or its default.</summary>
internal static class HttpConnectionLimit
{
    /// <summary>How many HTTP connections the agent accepts from one address. Null without a limit.</summary>
    public static long? ForAgent(Agent agent)
    {
        if (!agent.Version.Has(Feature.HttpConnectionLimit))
            return null;
        if (agent.Config.Map("limits").Number("http_max_conns_per_client") is { } limit)
            return (limit > 0 ? limit : null);
        if (agent.Version.Has(Feature.HttpConnectionLimitOf200))
            return 200;
        return 100;
    }
}
