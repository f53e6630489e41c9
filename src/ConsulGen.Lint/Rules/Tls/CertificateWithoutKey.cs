using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class CertificateWithoutKey : AgentRule
{
    /// <summary>A certificate without its key, or a key without its certificate.</summary>
    private sealed record IncompletePair(TlsSetting Present, string MissingKey);

    protected override void Check(Agent agent, Report report)
    {
        var settings = agent.Tls;
        if (settings.IsEmpty)
            return;
        foreach (var side in TlsSettings.Interfaces)
        {
            if (FindIncompletePair(settings, side) is not { } pair || KeepsAgentFromStarting(settings, pair))
                continue;
            report(
                agent.SpanOf(pair.Present.Value),
                $"The agent starts without a certificate, because `{pair.Present.Key}` is set, but not "
                    + $"`{pair.MissingKey}`.",
                $"Set `{pair.MissingKey}` too, or remove `{pair.Present.Key}`."
            );
        }
    }

    /// <summary>With verify_incoming, the agent doesn't start, and the rule tls-material-missing reports it.</summary>
    private static bool KeepsAgentFromStarting(TlsSettings settings, IncompletePair pair)
    {
        var verifying = TlsSettings.Interfaces.Where(side => settings.VerifyIncoming(side) is not null);
        return verifying.Any(side => FindIncompletePair(settings, side) == pair);
    }

    private static IncompletePair? FindIncompletePair(TlsSettings settings, string side)
    {
        var certificate = settings.Find(side, "cert_file");
        var key = settings.Find(side, "key_file");
        if (certificate is { IsSet: true } && key is not { IsSet: true })
            return new IncompletePair(certificate.Value, "key_file");
        if (key is { IsSet: true } && certificate is not { IsSet: true })
            return new IncompletePair(key.Value, "cert_file");
        return null;
    }
}
