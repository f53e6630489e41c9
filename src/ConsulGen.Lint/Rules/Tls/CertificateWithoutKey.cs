using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class CertificateWithoutKey : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        var settings = agent.Tls;
        if (settings.IsEmpty)
            return;
        foreach (var side in TlsSettings.Interfaces)
            if (Alone(settings, side) is { } alone && !IsReported(settings, alone))
                report(
                    agent.SpanOf(alone.Is.Value),
                    $"The agent starts without a certificate, because `{alone.Is.Key}` is set, but not "
                        + $"`{alone.Lacks}`.",
                    $"Set `{alone.Lacks}` too, or remove `{alone.Is.Key}`."
                );
    }

    /// <summary>With verify_incoming, the agent doesn't start, and the rule tls-material-missing reports it.</summary>
    private static bool IsReported(TlsSettings settings, (TlsSetting, string) alone) =>
        TlsSettings.Interfaces.Any(side => settings.VerifyIncoming(side) is not null && Alone(settings, side) == alone);

    /// <summary>The setting without its counterpart.</summary>
    private static (TlsSetting Is, string Lacks)? Alone(TlsSettings settings, string side)
    {
        var certificate = settings.Find(side, "cert_file") is { IsSet: true } c ? c : (TlsSetting?)null;
        var key = settings.Find(side, "key_file") is { IsSet: true } k ? k : (TlsSetting?)null;
        return (certificate, key) switch
        {
            ({ } only, null) => (only, "key_file"),
            (null, { } only) => (only, "cert_file"),
            _ => null,
        };
    }
}
