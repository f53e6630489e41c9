using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Default timeouts of systemd and supervisor for an agent, in seconds.</summary>
public static class ServiceTimes
{
    /// <summary>An agent that has run this long counts as started.</summary>
    public const string Start = "10";

    /// <summary>How often supervisor repeats a failed start. It has no value for "always".</summary>
    public const string StartRetries = "1000000";

    /// <summary>The seconds to wait for a stop. A graceful leave can take 15 s, plus its drain time.</summary>
    public const string Stop = "30";
}

/// <summary>Names of other programs on a host.</summary>
internal static class HostTools
{
    /// <summary>The unit that tells systemd-resolved about the agent's DNS server.</summary>
    public static string ResolvedService(Agent agent) => agent.Install.Unit + "-dns";
}

/// <summary>Whether an agent leaves the cluster when its service stops, and because of which setting.</summary>
/// <param name="Setting">The name of the setting that decides.</param>
/// <param name="Value">Null for a default.</param>
/// <remarks>
/// By default, clients leave and servers don't. SIGTERM and SIGINT have their own keys (agent/config/builder.go and
/// command/agent/agent.go, all versions).
/// </remarks>
public readonly record struct StopBehavior(bool Leaves, string Setting, Value? Value)
{
    /// <summary>Finds out from its unit and its settings whether the agent leaves the cluster when it stops.</summary>
    public static StopBehavior FromAgent(Agent agent)
    {
        var service = agent.Systemd.Map("Service");
        if (!agent.Install.Supervisor && service["ExecStop"] is { } command && IsLeave(command))
            return new(true, "ExecStop", command);
        var signal = agent.Install.Supervisor ? agent.Supervisor["stopsignal"] : service["KillSignal"];
        if (signal is ScalarValue { Text: "SIGINT" or "INT" or "2" })
        {
            // SIGINT isn't the usual signal. So if the key isn't set, findings point to the signal's setting.
            const string Skip = "skip_leave_on_interrupt";
            return new(!(agent.Config.Flag(Skip) ?? agent.IsServer), Skip, agent.Config[Skip] ?? signal);
        }

        const string Leave = "leave_on_terminate";
        return new(agent.Config.Flag(Leave) ?? !agent.IsServer, Leave, agent.Config[Leave]);
    }

    /// <summary>The signal on which a client leaves the cluster. Null if its settings allow none.</summary>
    public static string? FindLeaveSignal(Agent client)
    {
        if (client.Config.Flag("skip_leave_on_interrupt") is not true)
            return "SIGINT";
        if (client.Config.Flag("leave_on_terminate") is not false)
            return "SIGTERM";
        return null;
    }

    private static bool IsLeave(Value command) =>
        command.Texts().Any(text => text.Contains("consul leave", StringComparison.Ordinal));
}
