using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The command with which an agent's systemd unit counts as started only when the local API listens. It needs no leader
/// and no token. It also ends if the agent exits, or after at most 30 seconds, and never fails the unit.
/// </summary>
internal static class ApiWait
{
    private const string Directive = "ExecStartPost";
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
    /// Returns the inventory's directives. If they set <c>ExecStartPost</c>, which would replace the wait, the wait is
    /// inserted as the first command.
    /// </summary>
    public static MapValue AddToOverrides(Agent agent)
    {
        if (agent.Systemd.Map("Service").Find(Directive) is not { } entry || CreateCommand(agent) is not { } wait)
            return agent.Systemd;
        var own = OverrideValues.Read(entry);
        if (own.IsEmpty)
            return agent.Systemd;
        var service = Replace(agent.Systemd.Map("Service"), Directive, ListValue.From([wait, .. own]));
        return Replace(agent.Systemd, "Service", service);

        static MapValue Replace(MapValue map, string key, Value value) =>
            MapValue.Derived(map.Entries.Select(e => (e.Key, e.Key == key ? value : e.Value)));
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
