using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AutoEncryptUnverified : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.IsServer))
        {
            var autoEncrypt = agent.Config.Map("auto_encrypt");
            if (autoEncrypt.Flag("allow_tls") is not true)
                continue;
            if (agent.Tls.VerifyIncoming(TlsSettings.Rpc) is null && !RefusesToStart(agent))
                report(
                    agent.SpanOf(autoEncrypt["allow_tls"]),
                    "Servers issue certificates with `auto_encrypt.allow_tls`, but don't require clients to present "
                        + "one. Anyone who can reach the RPC port can connect.",
                    $"Set `{agent.Automatic.VerifyIncomingKey}: true` when all clients have certificates."
                );
        }
    }

    /// <summary><see cref="AutoEncryptRefused"/> reports these releases.</summary>
    private static bool RefusesToStart(Agent agent) => agent.Version.Has(Feature.AutoEncryptNeedsVerifyIncoming);
}
