using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PortOutOfRange : LintRule
{
    private const int MaxPort = 65535;

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
        {
            var ports = agent.Config.Map("ports");
            if (ports.IsEmpty)
                continue;
            var outOfRange = ports
                .Entries.Where(e => e.Value is ScalarValue { Kind: ScalarKind.Integer } port && !IsPort(port.Text))
                .ToList();
            if (outOfRange.Count > 0 && agent.PortOffsetSpan.Exists)
                report(
                    agent.PortOffsetSpan,
                    $"`port_offset` moves ports out of range: {Moves(outOfRange)}. The highest port is {MaxPort}.",
                    "Use a smaller `port_offset`."
                );
            else
                foreach (var entry in outOfRange)
                    report(
                        agent.SpanOf(entry.Value),
                        $"`ports.{entry.Key}` is {entry.Value}, but the highest port is {MaxPort}.",
                        entry.Key.EndsWith("_port", StringComparison.Ordinal)
                            ? "Use a lower port."
                            : "Use a lower port, or -1 to disable it."
                    );
            var below = agent.PortOffsetSpan.Exists ? MovedBelow(agent) : [];
            if (below.Count > 0)
            {
                report(
                    agent.PortOffsetSpan,
                    $"`port_offset` moves ports out of range: {Moves(below)}. The lowest port is 1.",
                    "Use a `port_offset` that keeps all ports above 0."
                );
                continue;
            }

            // Consul 1.16.0 and later refuse to start. Older releases crash.
            foreach (var name in (ReadOnlySpan<string>)["server", "serf_lan"])
                if (
                    ports[name] is ScalarValue { Kind: ScalarKind.Integer } off
                    && (off.Text == "0" || off.Text.StartsWith('-'))
                    && (agent.IsServer || name == "serf_lan" || agent.Version.Has(Feature.NeededPortsRefused))
                )
                    report(
                        agent.SpanOf(off),
                        $"`ports.{name}` is {off.Text}, but Consul can't run without this port. The agent "
                            + $"{(agent.Version.Has(Feature.NeededPortsRefused) ? "refuses to start" : "crashes")}.",
                        $"Remove `ports.{name}` to use the default port."
                    );
        }

        foreach (var balancer in topology.LoadBalancers)
            foreach (var listener in balancer.Listeners.Where(l => l.Port is < 1 or > MaxPort))
                report(
                    listener.Span,
                    $"The `{listener.Name.Name}` listener of {balancer.Name} uses port {listener.Port} (with "
                        + $"`port_offset` added), but the highest port is {MaxPort}.",
                    "Use a smaller `port_offset`."
                );
    }

    /// <summary>
    /// Ports that were enabled before the offset. Ports that the inventory sets to -1 or 0 don't move.
    /// </summary>
    private static List<Entry> MovedBelow(Agent agent)
    {
        var declared = agent.DeclaredConfig.Map("ports");
        return
        [
            .. agent
                .Config.Map("ports")
                .Entries.Where(e =>
                    e.Value is ScalarValue { Kind: ScalarKind.Integer } port
                    && (port.Text == "0" || port.Text.StartsWith('-'))
                    && (
                        PortName.Find(e.Key) is null
                            ? declared.Number(e.Key) is null or > 0
                            : agent.Ports.WithoutOffset(e.Key) > 0
                    )
                ),
        ];
    }

    private static string Moves(IEnumerable<Entry> ports) =>
        string.Join(", ", ports.Select(e => $"`{e.Key}` becomes {e.Value}"));

    private static bool IsPort(string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var port)
        && port <= MaxPort;
}
