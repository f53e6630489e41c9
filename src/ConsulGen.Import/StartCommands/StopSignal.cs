using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// A generated unit stops its agent with SIGTERM. The signal decides which key says whether the agent leaves the
/// cluster, so another old signal must stay if that changes the answer.
/// </summary>
/// <remarks>command/agent/agent.go, all versions.</remarks>
internal static class StopSignal
{
    /// <summary>The <c>stopsignal</c> of the host's supervisor program. Empty if it has none.</summary>
    public static MapValue ReadOption(ImportedHost host) =>
        host.Found.Launch?.Directives.LastOrDefault(line => line.Setting?.Key == "stopsignal") is { } option
            ? MapValue.Derived(
                ("stopsignal", new ScalarValue(ScalarKind.String, option.Setting!.Value.Value)
                {
                    Origin = new(option.Span),
                })
            )
            : MapValue.Empty;

    /// <summary>Keeps SIGINT where it matters, and writes a to-do for signals that kill the agent.</summary>
    public static ImportedHost Keep(ImportedHost host, FindingBag findings)
    {
        var line = host.Found.Launch?.Directives.LastOrDefault(l => l.Setting?.Key is "KillSignal" or "stopsignal");
        if (line?.Setting is not var (key, written))
            return host;
        var signal = written.Trim().ToUpperInvariant();
        if (signal is "" or "SIGTERM" or "TERM" or "15")
            return host;
        var isInterrupt = signal is "SIGINT" or "INT" or "2";
        var hasLeft = isInterrupt && !(host.Agent.Flag("skip_leave_on_interrupt") ?? host.IsServer);
        var willLeave = host.Agent.Flag("leave_on_terminate") ?? !host.IsServer;
        if (hasLeft == willLeave)
            return host;
        if (isInterrupt && key == "stopsignal")
            return host with { Supervisor = host.Supervisor.With(key, "INT") };
        if (isInterrupt)
        {
            var service = host.Systemd.Map("Service").With(key, "SIGINT");
            return host with { Systemd = host.Systemd.With("Service", service) };
        }

        findings.Add(
            ImportRules.Todo,
            line.Span,
            $"The new unit stops the agent with SIGTERM instead of {signal.Truncate()}, so the agent will leave the "
                + "cluster each time it stops.",
            "To keep it a member while it is down, set `agent.leave_on_terminate: false`."
        );
        return host;
    }
}
