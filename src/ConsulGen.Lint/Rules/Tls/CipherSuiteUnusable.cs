using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class CipherSuiteUnusable : ConfigRule
{
    private const string Key = "tls_cipher_suites";

    private static readonly ImmutableArray<string> Http2Suites =
    [
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
    ];

    protected override void Check(Agent agent, Report report)
    {
        var settings = agent.Tls;
        var lists = TlsSettings
            .Interfaces.Select(side => (Side: side, Setting: settings.Find(side, Key)))
            .Where(s => s.Setting is { IsSet: true, Value: ScalarValue { HasPlaceholders: false } })
            .ToList();
        foreach (var (_, setting) in lists.DistinctBy(s => s.Setting?.Key))
            if (setting is { Value: ScalarValue list } && Unknown(list.Text, agent) is { } unknown)
                report(
                    agent.SpanOf(list),
                    $"The agent doesn't start, because Consul {agent.Version} doesn't support the cipher suite "
                        + $"`{unknown.Truncate()}`.",
                    Translate(list.Text, agent) is { } names
                        ? $"Write the same suites as Consul expects them: `{names}`."
                        : $"Use one or more of these, separated by commas without spaces: "
                            + $"{string.Join(", ", AllowedValues.CipherSuites.KnownTo(agent.Version))}."
                );
        // golang.org/x/net/http2, ConfigureServer. Tried with 1.7.3 to 1.21.4.
        if (
            agent.Ports.Https.IsOpen
            && lists.Find(l => l.Side == TlsSettings.Https).Setting is { Value: ScalarValue https }
            && Unknown(https.Text, agent) is null
            && !https.Text.Split(',').Intersect(Http2Suites).Any()
            && settings.RequiresTls13(TlsSettings.Https) is null
        )
            report(
                agent.SpanOf(https),
                "The agent doesn't start, because this list lacks the cipher suite that HTTP/2 requires.",
                $"Add `{Http2Suites[0]}` for an ECDSA certificate, or `{Http2Suites[1]}` for RSA."
            );
        // Consul ignores a list that is inherited from the defaults.
        foreach (var (side, setting) in lists.Where(_ => agent.Version.Has(Feature.TlsVersionWordsChecked)))
            if (setting is { } own && settings.RequiresTls13(side) is { } least && IsSameBlock(own.Key, least.Key))
                report(
                    agent.SpanOf(own.Value),
                    $"The agent doesn't start, because the cipher suites of TLS 1.3 can't be changed.",
                    $"Remove `{own.Key}`, or lower `{least.Key}`."
                );
    }

    /// <summary>A version in tls.defaults also applies to the lists of single interfaces.</summary>
    private static bool IsSameBlock(string list, string least) =>
        Stanza(list) != "tls.defaults" || Stanza(least) == "tls.defaults";

    private static string Stanza(string key)
    {
        var dot = key.LastIndexOf('.');
        return dot > 0 ? key[..dot] : "tls.defaults";
    }

    /// <summary>A list in the style of OpenSSL or Envoy, in Consul's. Null if Consul lacks one of the suites.</summary>
    private static string? Translate(string list, Agent agent)
    {
        var known = AllowedValues.CipherSuites.KnownTo(agent.Version);
        var names = list.Split([',', ':', ' '], StringSplitOptions.RemoveEmptyEntries)
            .Select(suite => known.FirstOrDefault(name => name == suite || OpenSslName(name) == suite))
            .Distinct()
            .ToList();
        return names.Count == 0 || names.Contains(null) ? null : string.Join(',', names);
    }

    private static string OpenSslName(string name) =>
        name["TLS_".Length..]
            .Replace("_WITH", "", StringComparison.Ordinal)
            .Replace("AES_", "AES", StringComparison.Ordinal)
            .Replace("_CBC", "", StringComparison.Ordinal)
            .Replace("POLY1305_SHA256", "POLY1305", StringComparison.Ordinal)
            .Replace('_', '-');

    private static string? Unknown(string list, Agent agent) =>
        list.Trim() is { Length: > 0 } suites
            ? suites.Split(',').FirstOrDefault(s => !AllowedValues.CipherSuites.KnownTo(agent.Version).Contains(s))
            : null;
}
