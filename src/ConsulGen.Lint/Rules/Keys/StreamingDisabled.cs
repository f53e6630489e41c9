using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul 1.9.2 and later warn about it.</remarks>
internal sealed class StreamingDisabled : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var server in topology.Datacenters.SelectMany(d => d.Servers))
        {
            if (!server.Version.Has(Feature.StreamingWarned))
                continue;
            var streaming = server.Streaming;
            if (streaming.UsesStreaming && !streaming.Serves)
                report(
                    server.SpanOf(streaming.ServesValue ?? server.Config["use_streaming_backend"]),
                    "Service lookups on this server can fail. They use streaming (`use_streaming_backend`), but "
                        + "`rpc.enable_streaming` is off.",
                    "Set `rpc.enable_streaming: true` on the servers, or `use_streaming_backend: false` on all agents."
                );
        }
    }
}
