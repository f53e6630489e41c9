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
            ReportOnce(TlsMaterial.MissingToCall(settings, side));
            ReportOnce(TlsMaterial.MissingToBeCalled(agent, settings, side));
        }

        void ReportOnce((TlsSetting Setting, string Lacks)? missing)
        {
            if (missing is null)
                return;
            var (setting, lacks) = missing.Value;
            // Each setting is reported once, although it can affect several interfaces. A missing CA is reported once
            // for all settings, because one CA fixes them all.
            reported ??= new HashSet<string>(StringComparer.Ordinal);
            var isFirst = reported.Add(IsCa(lacks) ? "" : setting.Key);
            if (!isFirst)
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
