using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Whether an agent gets changes from servers as a stream. Servers and clients do so by default since 1.10.0.
/// </summary>
public readonly struct StreamingSettings(Agent agent)
{
    /// <summary>The value of <c>rpc.enable_streaming</c>, or null if it isn't set.</summary>
    public ScalarValue? ServesValue => agent.Config.Map("rpc")["enable_streaming"] as ScalarValue;

    public bool Serves =>
        agent.Config.Map("rpc").Flag("enable_streaming") ?? agent.Version.Has(Feature.StreamingByDefault);

    public bool UsesStreaming =>
        agent.Config.Flag("use_streaming_backend") ?? agent.Version.Has(Feature.StreamingByDefault);

    /// <summary>Whether the server answers the agent's requests for streams with "Key is required".</summary>
    public bool IsTooNewFor(Agent server) =>
        Feature.StreamsByNamedSubject.IsAddedBetween(server.Version, agent.Version) && UsesStreaming;
}
