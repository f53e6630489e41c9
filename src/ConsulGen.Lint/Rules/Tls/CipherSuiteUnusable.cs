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

    /// <summary>The cipher suites of one interface, such as HTTPS, with the full key that sets them.</summary>
    private sealed record SuiteList(string Interface, string Key, ScalarValue Suites);

    protected override void Check(Agent agent, Report report)
    {
        var lists = FindLists(agent).ToList();
        foreach (var list in lists.DistinctBy(list => list.Key))
            CheckNames(agent, list.Suites, report);
        if (agent.Ports.Https.IsOpen && lists.Find(list => list.Interface == TlsSettings.Https) is { } https)
            CheckHttp2(agent, https.Suites, report);
        if (agent.Version.Has(Feature.TlsVersionWordsChecked))
            foreach (var list in lists)
                CheckTls13(agent, list, report);
    }

    private static IEnumerable<SuiteList> FindLists(Agent agent)
    {
        foreach (var side in TlsSettings.Interfaces)
        {
            if (agent.Tls.Find(side, Key) is not { IsSet: true } setting)
                continue;
            if (setting.Value is ScalarValue { HasPlaceholders: false } suites)
                yield return new SuiteList(side, setting.Key, suites);
        }
    }

    private static void CheckNames(Agent agent, ScalarValue suites, Report report)
    {
        if (FindUnknown(suites.Text, agent) is not { } unknown)
            return;
        report(
            agent.SpanOf(suites),
            $"The agent doesn't start, because Consul {agent.Version} doesn't support the cipher suite "
                + $"`{unknown.Truncate()}`.",
            Translate(suites.Text, agent) is { } names
                ? $"Write the same suites as Consul expects them: `{names}`."
                : $"Use one or more of these, separated by commas without spaces: "
                    + $"{string.Join(", ", AllowedValues.CipherSuites.KnownTo(agent.Version))}.",
            cause: unknown,
            condition: "unsupported"
        );
    }

    /// <remarks>golang.org/x/net/http2, ConfigureServer. Tried with 1.7.3 to 1.21.4.</remarks>
    private static void CheckHttp2(Agent agent, ScalarValue suites, Report report)
    {
        if (FindUnknown(suites.Text, agent) is not null || agent.Tls.RequiresTls13(TlsSettings.Https) is not null)
            return;
        if (!suites.Text.Split(',').Intersect(Http2Suites).Any())
            report(
                agent.SpanOf(suites),
                "The agent doesn't start, because this list lacks the cipher suite that HTTP/2 requires.",
                $"Add `{Http2Suites[0]}` for an ECDSA certificate, or `{Http2Suites[1]}` for RSA.",
                condition: "incomplete"
            );
    }

    private static void CheckTls13(Agent agent, SuiteList list, Report report)
    {
        if (agent.Tls.RequiresTls13(list.Interface) is not { } minVersion)
            return;
        // If only one interface requires TLS 1.3, Consul ignores a list that it inherits from the defaults.
        var isIgnored = Stanza(list.Key) == "tls.defaults" && Stanza(minVersion.Key) != "tls.defaults";
        if (!isIgnored)
            report(
                agent.SpanOf(list.Suites),
                "The agent doesn't start, because the cipher suites of TLS 1.3 can't be changed.",
                $"Remove `{list.Key}`, or lower `{minVersion.Key}`.",
                condition: "tls-1.3"
            );
    }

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

    private static string? FindUnknown(string list, Agent agent) =>
        list.Trim() is { Length: > 0 } suites
            ? suites.Split(',').FirstOrDefault(s => !AllowedValues.CipherSuites.KnownTo(agent.Version).Contains(s))
            : null;
}
