using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class TlsMaterialMissing : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        var settings = agent.Tls;
        if (settings.IsEmpty)
            return;
        HashSet<string>? reported = null;
        foreach (var side in TlsSettings.Interfaces)
        {
            Tell(TlsMaterial.MissingToCall(settings, side));
            Tell(TlsMaterial.MissingToBeCalled(agent, settings, side));
        }

        void Tell((TlsSetting Setting, string Lacks)? missing)
        {
            if (missing is not var (setting, lacks))
                return;
            // One setting can affect several interfaces, and one CA fixes all settings.
            if (!(reported ??= new(StringComparer.Ordinal)).Add(IsCa(lacks) ? "" : setting.Key))
                return;
            report(
                agent.SpanOf(setting.Value),
                $"The agent doesn't start, because `{setting.Key}` needs {lacks}.",
                Help(agent, setting, lacks)
            );
        }
    }

    private static string Help(Agent agent, TlsSetting setting, string lacks)
    {
        if (IsCa(lacks))
            return "Set `ca_file`.";
        // Later releases accept the certificate that servers give to the client.
        return !agent.IsServer && agent.Tls.GetsCertificate
            ? $"Set `{setting.Key}` only on servers. Or upgrade to Consul "
                + $"{Feature.GivenCertificateCounts.Since.FirstAfter(agent.Version)}, where a client can use the "
                + $"certificate that it gets from the servers."
            : "Set `cert_file` and `key_file`.";
    }

    private static bool IsCa(string lacks) => lacks.Contains("CA", StringComparison.Ordinal);
}
