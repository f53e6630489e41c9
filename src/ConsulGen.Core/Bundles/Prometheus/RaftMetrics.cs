using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

internal static class RaftMetrics
{
    /// <summary>
    /// Whether no server reports metrics of Raft and gossip: see <see cref="Feature.RaftMetricsMissing"/>.
    /// </summary>
    public static bool AreMissing(Topology topology) =>
        topology
            .Agents.Where(agent => agent.IsServer)
            .All(server => server.Install.IsPinned && server.Version.Has(Feature.RaftMetricsMissing));
}

/// <summary>
/// An expression with a series only for the leader. It depends on the releases in the topology: see <see
/// cref="Feature.LeaderGauge"/>.
/// </summary>
internal sealed class LeaderMetric
{
    private const string IsLeader = "consul_server_isLeader";
    private const string LastContact = "consul_raft_leader_lastContact_count";
    private const string AutopilotHealthy = "consul_autopilot_healthy";

    private readonly string _agents;
    private readonly bool _hasGauge;
    private readonly bool _needsCounter;
    private readonly ImmutableArray<string> _withOneVoter;
    private readonly string _window;

    private LeaderMetric(Topology topology)
    {
        var monitoring = topology.Monitoring!;
        _agents = Matchers.ForAgents(monitoring);
        var older = topology.Datacenters.Where(d => d.Servers.Any(s => !HasLeaderGauge(s))).ToList();
        _hasGauge = topology.Agents.Any(a => a.IsServer && a.Version.Has(Feature.LeaderGauge));
        // A single server reports no contact with followers, so autopilot's metric stands in for it.
        _withOneVoter = [.. older.Where(d => Voters.QuorumOf(d).Voters == 1).Select(d => d.Name)];
        _needsCounter = older.Count > _withOneVoter.Length;
        var interval = GoDuration.Seconds(monitoring.ScrapeInterval) ?? 15;
        // At least a minute, and four scrapes.
        _window = string.Create(CultureInfo.InvariantCulture, $"{Math.Max(60, Math.Ceiling(4 * interval))}s");
    }

    public static LeaderMetric ForTopology(Topology topology) => new(topology);

    /// <summary>In parentheses if it has several parts.</summary>
    public string Expression
    {
        get
        {
            var parts = new List<string>(3);
            if (_hasGauge)
                parts.Add($"{IsLeader}{{{_agents}}} == 1");
            if (_needsCounter)
                parts.Add($"increase({LastContact}{{{_agents}}}[{_window}]) > 0");
            var datacenters = string.Join('|', _withOneVoter);
            if (!_withOneVoter.IsEmpty)
                parts.Add($"{AutopilotHealthy}{{{_agents}, datacenter=~\"{datacenters}\"}} >= 0");
            return $"({string.Join(" or ", parts)})";
        }
    }

    /// <summary>
    /// An expression for more than two changes of the leader in 15 minutes. Without the gauge, it can only count the
    /// servers that have led, so it needs three different leaders. A datacenter must have several voters.
    /// </summary>
    public string Flaps
    {
        get
        {
            var parts = new List<string>(2);
            // Counts how often a leader became a follower. In VictoriaMetrics, changes() also counts each new series.
            if (_hasGauge)
                parts.Add($"sum by (datacenter) (resets({IsLeader}{{{_agents}, role=\"server\"}}[15m])) > 2");
            if (_needsCounter)
                parts.Add($"count by (datacenter) (increase({LastContact}{{{_agents}}}[15m]) > 0) > 2");
            return string.Join(" or ", parts);
        }
    }

    /// <summary>The leader's series in a test.</summary>
    public (string Series, string Values) LeaderSeries(string datacenter, string node)
    {
        if (_hasGauge)
            return ($"{IsLeader}{{{Labels(datacenter, node)}}}", "1x60");
        if (_needsCounter)
            return ($"{LastContact}{{{Labels(datacenter, node)}}}", "0+12x60");
        return ($"{AutopilotHealthy}{{{Labels(datacenter, node)}}}", "1x60");
    }

    /// <summary>The servers' series in a test in which the leader changes often.</summary>
    /// <param name="delay">The minutes by which the test is longer than usual.</param>
    public ImmutableArray<(string Series, string Values)> Flapping(string datacenter, int delay)
    {
        // Each of these takes two and a half minutes.
        var changes = string.Concat(Enumerable.Repeat("1x4 0x4 ", 3 + ((delay + 1) / 2)));
        return _hasGauge
            ? [($"{IsLeader}{{{Labels(datacenter, "n1")}}}", changes + "1x40")]
            : [.. Enumerable.Range(1, 3).Select(i => ($"{LastContact}{{{Labels(datacenter, $"n{i}")}}}", "0+12x60"))];
    }

    private string Labels(string datacenter, string node) =>
        $"datacenter=\"{datacenter}\", {_agents}, node=\"{node}\", role=\"server\"";

    private static bool HasLeaderGauge(Agent server) =>
        server.Install.IsPinned && server.Version.Has(Feature.LeaderGauge);
}
