using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Consul.Releases;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Linting.Rules.Tls;

internal sealed class AutoEncryptUnverified()
    : LintRule("auto-encrypt-unverified", Severity.Warning, "Servers issue client certificates, but don't require them")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.IsServer))
        {
            if (
                agent.Config.At("auto_encrypt", "allow_tls")
                is not ScalarValue { Kind: ScalarKind.Boolean, Text: "true" } allow
            )
                continue;
            if (agent.Tls.VerifyIncoming(TlsSettings.Rpc) is not { } setting)
                report(
                    agent.PlaceOf(allow),
                    "Servers issue certificates with `auto_encrypt.allow_tls`, but don't require clients to present "
                        + "one. Anyone who can reach the RPC port can connect."
                        + (Refuses(agent) ? " This Consul release doesn't start." : ""),
                    $"Set `{KeyFor(agent)}: true` when all clients have certificates."
                );
            else if (
                setting.Name == "verify_incoming_rpc"
                && Refuses(agent)
                && !agent.Version.Has(Feature.VerifyIncomingOfRpcIsEnough)
            )
                report(
                    agent.PlaceOf(allow),
                    $"Consul {agent.Version} doesn't start, because `auto_encrypt.allow_tls` needs `verify_incoming`. "
                        + $"In this release, `verify_incoming_rpc` is not enough.",
                    "Set `verify_incoming: true`."
                );
        }
    }

    private static string KeyFor(Agent agent) =>
        agent.Version.Has(Feature.TlsStanza) ? "tls.internal_rpc.verify_incoming"
        : agent.Version.Has(Feature.VerifyIncomingOfRpcIsEnough) ? "verify_incoming_rpc"
        : "verify_incoming";

    /// <summary>Later releases only warn.</summary>
    private static bool Refuses(Agent agent) => agent.Version.Has(Feature.AutoEncryptNeedsVerifyIncoming);
}
