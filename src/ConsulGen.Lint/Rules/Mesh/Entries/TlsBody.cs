using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>
/// TLS versions of proxies and gateways: <c>validateTLSConfig</c> in agent/structs/config_entry_mesh.go.
/// </summary>
internal static class TlsBody
{
    private static readonly ImmutableArray<string> Versions =
        AgentKeys.Instance.Find("tls.defaults.tls_min_version")?.Values ?? [];

    /// <summary>The cipher suites that Envoy supports. Source: types/tls.go.</summary>
    private static readonly ImmutableArray<string> CipherSuites =
    [
        "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_RSA_WITH_AES_128_CBC_SHA",
        "TLS_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_RSA_WITH_AES_256_CBC_SHA",
        "TLS_RSA_WITH_AES_256_GCM_SHA384",
    ];

    public static void Check(EntryFields tls, EntryBody.ReportProblem reportProblem)
    {
        foreach (var suite in tls["cipher_suites"].ListItems<ScalarValue>())
            if (!suite.HasPlaceholders && !CipherSuites.Contains(suite.Text))
                reportProblem(
                    suite,
                    $"has the unknown cipher suite `{suite.Text.Truncate()}`",
                    "Use a suite such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256."
                );
        var min = tls.Text("tls_min_version");
        var max = tls.Text("tls_max_version");
        if (max.StartsWith("TLSv", StringComparison.Ordinal) && string.CompareOrdinal(max, min) < 0)
            reportProblem(tls["tls_max_version"], "has a maximum TLS version below its minimum", "Swap them.");
        if (min == "TLSv1_3" && tls.Has("cipher_suites"))
            reportProblem(tls["cipher_suites"], "has cipher suites, but TLS 1.3 has fixed ones", "Remove them.");
        foreach (var key in (ReadOnlySpan<string>)["tls_min_version", "tls_max_version"])
            if (tls[key].AsLiteral() is { } version && !Versions.Contains(version.Text))
                reportProblem(
                    version,
                    $"has the unknown value `{version.Text.Truncate()}` in `{key}`",
                    $"Use one of {string.Join(", ", Versions)}."
                );
    }
}
