namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 12552.</remarks>
internal sealed class StreamingFromOldDatacenter()
    : LintRule(
        "streaming-from-old-datacenter",
        Severity.Warning,
        "Agents can't look up services in a datacenter that runs an older release"
    )
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var pool in WanPool.Find(topology))
            foreach (var datacenter in pool.Members)
            {
                CheckNewerStreams(pool, datacenter, report);
                var old = pool.Members.FirstOrDefault(d => d != datacenter && d.Servers.Any(s => !s.Streaming.Serves));
                if (old is null)
                    continue;
                foreach (
                    var agent in datacenter.Agents.Where(CachesDns)
                            .DistinctBy(a => a.Config.Map("dns_config")["use_cache"])
                )
                    report(
                        agent.PlaceOf(agent.Config.Map("dns_config")["use_cache"]),
                        $"Agents in {datacenter.Name} can't look up services of {old.Name} in DNS. With `use_cache`, "
                            + $"these lookups use streaming, which the servers in {old.Name} don't support.",
                        $"Set `use_streaming_backend: false` in {datacenter.Name} until {old.Name} runs Consul 1.10 or "
                            + $"later."
                    );
            }
    }

    /// <remarks>github.com/hashicorp/consul issue 16850.</remarks>
    private static void CheckNewerStreams(WanPool pool, Datacenter datacenter, Report report)
    {
        var server = pool
            .Members.Where(d => d != datacenter)
            .SelectMany(d => d.Servers)
            .Where(s => s.Streaming.Serves)
            .MinBy(s => s.Version);
        if (server is null || datacenter.Agents.FirstOrDefault(a => a.Streaming.IsTooNewFor(server)) is not { } agent)
            return;
        report(
            PinnedVersion.PlaceOf(agent),
            $"Agents in {datacenter.Name} can't watch services of {server.Datacenter}, which runs Consul "
                + $"{server.Version}. Blocking queries fail with \"Key is required\".",
            $"Set `use_streaming_backend: false` in {datacenter.Name} until {server.Datacenter} runs Consul "
                + $"{Feature.StreamsByNamedSubject.Since} or later."
        );
    }

    private static bool CachesDns(Agent agent) =>
        agent.Streaming.UsesStreaming && agent.Config.Map("dns_config").Flag("use_cache") is true;
}
