using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/config/builder.go of 1.5.2 to 1.6.2; github.com/hashicorp/consul issue 6297.</remarks>
internal sealed class AutoEncryptRefused : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        if (!agent.IsServer || !agent.Automatic.IssuesCertificates)
            return;
        if (!agent.Version.Has(Feature.AutoEncryptNeedsVerifyIncoming) || agent.Config.Flag("verify_incoming") is true)
            return;
        var checksRpc = agent.Tls.VerifyIncoming(TlsSettings.Rpc) is not null;
        if (checksRpc && agent.Version.Has(Feature.VerifyIncomingOfRpcIsEnough))
            return;
        var key = agent.Automatic.VerifyIncomingKey;
        report(
            agent.SpanOf(agent.Config.At("auto_encrypt", "allow_tls")),
            $"Consul {agent.Version} doesn't start, because `auto_encrypt.allow_tls` needs `{key}`"
                + $"{(checksRpc ? ", not only `verify_incoming_rpc`" : "")}.",
            $"Set `{key}: true`.",
            cause: key
        );
    }
}
