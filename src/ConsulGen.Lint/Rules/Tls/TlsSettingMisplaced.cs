using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class TlsSettingMisplaced : LintRule
{
    /// <summary>Consul rejects these even if they are false (agent/config/builder.go, 1.12.0 to 1.17).</summary>
    private static readonly ImmutableArray<(string Stanza, string Key, string? RightPlace)> Refused =
    [
        ("defaults", "use_auto_cert", "tls.grpc"),
        ("defaults", "verify_server_hostname", "tls.internal_rpc"),
        ("grpc", "verify_outgoing", null),
        ("grpc", "verify_server_hostname", "tls.internal_rpc"),
        ("https", "use_auto_cert", "tls.grpc"),
        ("https", "verify_server_hostname", "tls.internal_rpc"),
        ("internal_rpc", "use_auto_cert", "tls.grpc"),
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Version.Has(Feature.TlsStanza)))
            foreach (var (stanza, key, rightPlace) in Refused)
            {
                if (agent.Config.Map("tls").Map(stanza).Find(key) is not { } entry)
                    continue;
                var releaseHasKey = AgentKeys.Instance.Find($"tls.{stanza}.{key}")?.IsKnownTo(agent.Version) is true;
                if (releaseHasKey && !IsAccepted(agent, stanza, key))
                    report(
                        entry.KeySpan.SpanOr(agent),
                        $"The agent doesn't start, because `{key}` doesn't work in `tls.{stanza}`.",
                        rightPlace is null ? "Remove it." : $"Move it to `{rightPlace}`."
                    );
            }
    }

    /// <summary>Since 1.17.0, Consul accepts <c>verify_server_hostname</c> in <c>tls.defaults</c>.</summary>
    private static bool IsAccepted(Agent agent, string stanza, string key) =>
        stanza == "defaults" && key == "verify_server_hostname" && agent.Version.Has(Feature.ServerHostnameAsDefault);
}
