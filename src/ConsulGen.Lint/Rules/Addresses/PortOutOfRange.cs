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
            if (agent.Config.Map("ports").IsEmpty)
                continue;
            CheckTooHigh(agent, report);
            var movedBelow = agent.PortOffsetSpan.Exists ? FindMovedBelowOne(agent) : [];
            if (movedBelow.Count > 0)
                report(
                    agent.PortOffsetSpan,
                    $"`port_offset` moves ports out of range: {DescribeMoves(movedBelow)}. The lowest port is 1.",
                    "Use a `port_offset` that keeps all ports above 0.",
                    condition: "offset-too-low"
                );
            else
                CheckNeededPorts(agent, report);
        }

        foreach (var balancer in topology.LoadBalancers)
            foreach (var listener in balancer.Listeners.Where(l => l.Port is < 1 or > MaxPort))
                report(
                    listener.Span,
                    $"The `{listener.Name.Name}` listener of {balancer.Name} uses port {listener.Port} (with "
                        + $"`port_offset` added), but the highest port is {MaxPort}.",
                    "Use a smaller `port_offset`.",
                    condition: "listener"
                );
    }

    private static void CheckTooHigh(Agent agent, Report report)
    {
        var tooHigh = agent.Config.Map("ports").Entries.Where(entry => IsTooHigh(entry.Value)).ToList();
        if (tooHigh.Count > 0 && agent.PortOffsetSpan.Exists)
        {
            report(
                agent.PortOffsetSpan,
                $"`port_offset` moves ports out of range: {DescribeMoves(tooHigh)}. The highest port is {MaxPort}.",
                "Use a smaller `port_offset`.",
                condition: "offset-too-high"
            );
            return;
        }

        foreach (var entry in tooHigh)
        {
            var isEndOfRange = entry.Key.EndsWith("_port", StringComparison.Ordinal);
            report(
                agent.SpanOf(entry.Value),
                $"`ports.{entry.Key}` is {entry.Value}, but the highest port is {MaxPort}.",
                isEndOfRange ? "Use a lower port." : "Use a lower port, or -1 to disable it.",
                condition: "too-high"
            );
        }
    }

    /// <remarks>Consul 1.16.0 and later refuse to start. Older releases crash.</remarks>
    private static void CheckNeededPorts(Agent agent, Report report)
    {
        foreach (var name in (ReadOnlySpan<string>)["server", "serf_lan"])
        {
            if (agent.Config.Map("ports")[name] is not ScalarValue port || !IsBelowOne(port))
                continue;
            var refusesToStart = agent.Version.Has(Feature.NeededPortsRefused);
            var usesPort = agent.IsServer || name == "serf_lan";
            if (usesPort || refusesToStart)
                report(
                    agent.SpanOf(port),
                    $"`ports.{name}` is {port.Text}, but Consul can't run without this port. The agent "
                        + $"{(refusesToStart ? "refuses to start" : "crashes")}.",
                    $"Remove `ports.{name}` to use the default port.",
                    condition: "required"
                );
        }
    }

    /// <summary>
    /// Ports that were enabled before the offset. Ports that the inventory sets to -1 or 0 don't move.
    /// </summary>
    private static List<Entry> FindMovedBelowOne(Agent agent) =>
        [.. agent.Config.Map("ports").Entries.Where(e => IsBelowOne(e.Value) && IsOnWithoutOffset(agent, e.Key))];

    private static bool IsOnWithoutOffset(Agent agent, string key) =>
        PortName.Find(key) is null
            ? agent.DeclaredConfig.Map("ports").Number(key) is null or > 0
            : agent.Ports.WithoutOffset(key) > 0;

    private static string DescribeMoves(IEnumerable<Entry> ports) =>
        string.Join(", ", ports.Select(e => $"`{e.Key}` becomes {e.Value}"));

    private static bool IsBelowOne(Value value) =>
        value is ScalarValue { Kind: ScalarKind.Integer } port && (port.Text == "0" || port.Text.StartsWith('-'));

    private static bool IsTooHigh(Value value)
    {
        if (value is not ScalarValue { Kind: ScalarKind.Integer } port)
            return false;
        var fits = int.TryParse(port.Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number);
        return !fits || number > MaxPort;
    }
}
