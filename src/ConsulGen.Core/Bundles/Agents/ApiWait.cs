using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The command with which an agent's systemd unit counts as started only when the local API listens. It needs no leader
/// and no token. It also ends if the agent exits, or after at most 30 seconds, and never fails the unit.
/// </summary>
internal static class ApiWait
{
    private const double MaxSeconds = 30;
    private const string Loop = """while [ -e /proc/$$MAINPID ] && [ -z "$$(ss -Hln "$$@")" ]; do sleep 0.1; done""";

    private static readonly string[] TimeoutDirectives = ["TimeoutStartSec", "TimeoutSec"];

    /// <summary>The value of <c>ExecStartPost=</c>. Null if the agent has no HTTP API.</summary>
    public static string? CreateCommand(Agent agent)
    {
        if (HttpApi.FromAgent(agent) is not { } api)
            return null;
        var listener = api.Socket is { } path ? $"--unix src {Systemd.Argument(path)}" : $"--tcp sport :{api.Port}";
        var seconds = FindLimit(agent).ToString(CultureInfo.InvariantCulture);
        return $"-/usr/bin/timeout {seconds} /bin/sh -c '{Loop}' sh {listener}";
    }

    /// <summary>
    /// The longest wait in seconds: at most half of the unit's own timeout, after which systemd stops the agent.
    /// </summary>
    private static double FindLimit(Agent agent)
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
                limit = Math.Min(limit, seconds / 2);
        }

        return limit;
    }
}
