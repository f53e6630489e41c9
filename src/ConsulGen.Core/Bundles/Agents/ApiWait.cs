using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The command with which an agent's systemd unit counts as started only when the local API listens. It needs no leader
/// and no token. It ends after at most 30 seconds, and never fails the unit.
/// </summary>
internal static class ApiWait
{
    /// <summary>The start of the command.</summary>
    public const string Program = "-/usr/bin/curl -so /dev/null --noproxy *";

    private const int MaxSeconds = 30;

    private static readonly string[] TimeoutDirectives = ["TimeoutStartSec", "TimeoutSec"];

    /// <summary>Whether the inventory shows something that starts after the agent, and may call its API.</summary>
    public static bool IsRequired(Agent agent) =>
        agent.Install.Systemd
        && (
            agent.Apps.Any(app => app.Preset != AppPreset.Envoy)
            || agent.Systemd.At("Unit", "Before") is { HoldsNull: false }
            || agent.Systemd.At("Service", "ExecStartPost") is { HoldsNull: false }
        );

    /// <summary>The value of <c>ExecStartPost=</c>. Null unless it is required, and the agent has an API.</summary>
    public static string? CreateCommand(Agent agent)
    {
        if (!IsRequired(agent) || HttpApi.FromAgent(agent) is not { } api)
            return null;
        // Any answer ends the wait, also a refused certificate. A missing socket isn't a refused connection.
        var target = api.Socket is { } path
            ? $"--retry-all-errors --unix-socket {Systemd.Argument(path)} http://localhost/"
            : $"--retry-connrefused {Systemd.Argument(api.Address)}";
        return $"{Program} -m 1 --retry {MaxSeconds} --retry-delay 1 --retry-max-time {FindLimit(agent)} {target}";
    }

    /// <summary>
    /// The longest wait in seconds: at most half of the unit's own timeout, after which systemd stops the agent.
    /// </summary>
    private static int FindLimit(Agent agent)
    {
        var limit = MaxSeconds;
        foreach (var directive in TimeoutDirectives)
        {
            if (agent.Systemd.At("Service", directive) is not ScalarValue timeout)
                continue;
            // Read seconds, such as 10, 10s or "10 seconds". Skip other units, because minutes are long enough, and
            // skip 0, which means no timeout.
            var number = timeout.Text.Split('s')[0];
            if (double.TryParse(number, CultureInfo.InvariantCulture, out var seconds) && seconds > 0)
                limit = (int)Math.Clamp(seconds / 2, 1, limit);
        }

        return limit;
    }
}
