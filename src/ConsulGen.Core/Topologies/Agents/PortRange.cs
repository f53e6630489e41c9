using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// A range of ports from which an agent chooses. Source: agent/config/default.go, the same in all releases that have
/// the range.
/// </summary>
public sealed class PortRange
{
    private readonly int _first;
    private readonly int _last;

    private PortRange(string name)
    {
        FirstKey = name + "_min_port";
        LastKey = name + "_max_port";
        _first = Default(FirstKey);
        _last = Default(LastKey);
    }

    public static PortRange Sidecars { get; } = new("sidecar");

    public static ImmutableArray<PortRange> All { get; } = [new("expose"), new("proxy"), Sidecars];

    /// <summary>Relative to <c>ports</c>.</summary>
    public string FirstKey { get; }

    public string LastKey { get; }

    /// <summary>Consul treats all values below 1 as off (tried with 1.6.5 to 1.10.11).</summary>
    public (int First, int Last) Find(Agent agent)
    {
        var ports = agent.Config.Map("ports");
        return (Math.Max(ports.Number(FirstKey) ?? _first, 0), Math.Max(ports.Number(LastKey) ?? _last, 0));
    }

    /// <summary>The number of ports. 0 if the range is off.</summary>
    public int CountFor(Agent agent) =>
        Find(agent) is var (first, last) && first > 0 ? Math.Max(last - first + 1, 0) : 0;

    /// <summary>
    /// The first and last default port of each range that an agent with moved ports uses: if it sets one end of the
    /// range, or if it has sidecars. Another agent on the machine would choose the same ports.
    /// </summary>
    public static IEnumerable<(string Key, int Port)> InUse(
        ConsulVersion version,
        MapValue ports,
        ImmutableArray<Service> services
    )
    {
        foreach (var range in All)
        {
            if (AgentKeys.Instance.Find("ports.", range.FirstKey)?.IsKnownTo(version) is not true)
                continue;
            var isSet = (ports.Number(range.FirstKey) ?? ports.Number(range.LastKey)) is not null;
            if (!isSet && !(range == Sidecars && services.Any(service => IsChosenByConsul(service.Definition))))
                continue;
            yield return (range.FirstKey, range._first);
            yield return (range.LastKey, range._last);
        }
    }

    /// <summary>Whether the service has a sidecar whose port Consul chooses.</summary>
    public static bool IsChosenByConsul(MapValue service) =>
        service.At("connect", "sidecar_service") switch
        {
            MapValue sidecar => sidecar.Number("port") is not > 0,
            ListValue => true,
            null or ScalarValue or SecretValue or PendingMerge => false,
        };

    private static int Default(string key) =>
        int.Parse(AgentKeys.Instance.Find("ports.", key)!.Default!, CultureInfo.InvariantCulture);
}
