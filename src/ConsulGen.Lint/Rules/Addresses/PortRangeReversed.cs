using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PortRangeReversed : AgentRule
{
    /// <summary>port-out-of-range reports higher ports.</summary>
    private const int MaxPort = 65535;

    protected override void Check(Agent agent, Report report)
    {
        var ports = agent.Config.Map("ports");
        foreach (var range in PortRange.All)
        {
            var (from, to) = range.Find(agent);
            var first = range.FirstKey;
            var last = range.LastKey;
            if (from <= to || from > MaxPort)
                continue;
            var releaseHasRange = AgentKeys.Instance.Find("ports.", first)?.IsKnownTo(agent.Version) is true;
            if (!releaseHasRange)
                continue;
            report(
                agent.SpanOf(ports[first] ?? ports[last]),
                $"`ports.{first}` is {from}{Default(ports[first])}, but `ports.{last}` is "
                    + $"{to}{Default(ports[last])}. Consul refuses to start, because the minimum is above the maximum.",
                $"Set `ports.{last}` to a port above `ports.{first}`. To disable the range, set both keys to 0."
            );
        }
    }

    private static string Default(Value? value) => value is null ? " by default" : "";
}
