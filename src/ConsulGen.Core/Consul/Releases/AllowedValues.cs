namespace ConsulGen.Core.Consul;

/// <summary>The words that a setting accepts, and the releases that know each of them.</summary>
public sealed class AllowedValues
{
    /// <summary>Source: Consul's release notes; tried with 1.6.5, 1.8.4 and 1.10.11.</summary>
    public static readonly AllowedValues ConfigEntryKinds = new(
        ("api-gateway", "1.15.0", null),
        ("bound-api-gateway", "1.15.0", null),
        ("control-plane-request-limit", "1.16.0+ent", null),
        ("exported-services", "1.11.0", null),
        ("file-system-certificate", "1.19.0", null),
        ("http-route", "1.15.0", null),
        ("inference-gateway", "2.1.0+ent", null),
        ("ingress-gateway", "1.8.0", null),
        ("inline-certificate", "1.15.0", null),
        ("jwt-provider", "1.16.0", null),
        ("mesh", "1.10.0", null),
        ("proxy-defaults", "1.5.0", null),
        ("rate-limit", "2.0.0+ent", null),
        ("sameness-group", "1.16.0+ent", null),
        ("service-defaults", "1.5.0", null),
        ("service-intentions", "1.9.0", null),
        ("service-resolver", "1.6.0", null),
        ("service-router", "1.6.0", null),
        ("service-splitter", "1.6.0", null),
        ("tcp-route", "1.15.0", null),
        ("terminating-gateway", "1.8.0", null)
    );

    /// <summary>Source: Consul's release notes.</summary>
    public static readonly AllowedValues ServiceKinds = new(
        ("api-gateway", "1.15.0", null),
        ("connect-proxy", "1.2.2", null),
        ("ingress-gateway", "1.8.0", null),
        ("mesh-gateway", "1.6.0", null),
        ("terminating-gateway", "1.8.0", null)
    );

    /// <summary>The protocols of an API gateway's listeners. Read in the release notes 2.1.0 (23784).</summary>
    public static readonly AllowedValues ApiGatewayProtocols = new(
        ("grpc", "2.1.0", null),
        ("http", Oldest, null),
        ("http2", "2.1.0", null),
        ("tcp", Oldest, null)
    );

    /// <summary>
    /// Source: CHANGELOG 1.7.0 and agent/config/builder.go; for AWS, agent/structs/connect_ca.go of 1.7.3 to 1.21.4.
    /// </summary>
    public static readonly AllowedValues CaProviders = new(
        ("aws-pca", "1.7.0", null),
        ("consul", Oldest, null),
        ("pan-distributed-issuer", "2.0.0+ent", null),
        ("vault", Oldest, null)
    );

    /// <summary>Source: agent/featuregate/feature_register.go.</summary>
    public static readonly AllowedValues FeatureGates = new(
        ("api-gateway-upstream-routing", "2.1.0", null),
        ("localized-dns", "2.1.0", null)
    );

    /// <summary>Source: CHANGELOG 1.2.0.</summary>
    public static readonly AllowedValues DownPolicies = new(
        ("allow", Oldest, null),
        ("async-cache", "1.2.0", null),
        ("deny", Oldest, null),
        ("extend-cache", Oldest, null)
    );

    /// <summary>
    /// Cloud providers that can find servers to join. Source: go-discover in each release up to 1.19.2, and
    /// agent/retry_join.go; release notes 2.1.0 (24021).
    /// </summary>
    public static readonly AllowedValues JoinProviders = new(
        ("aliyun", Oldest, null),
        ("aws", Oldest, null),
        ("azure", Oldest, null),
        ("digitalocean", Oldest, null),
        ("gce", Oldest, null),
        ("hcp", "1.14.0", "1.22.3"),
        ("k8s", "1.2.3", null),
        ("linode", "1.7.0", null),
        ("mdns", "1.5.0", null),
        ("os", Oldest, null),
        ("packet", "1.2.2", null),
        ("scaleway", Oldest, null),
        ("softlayer", Oldest, null),
        ("srv", "2.1.0", null),
        ("tencentcloud", "1.7.0", null),
        ("triton", Oldest, null),
        ("vsphere", "1.2.2", null)
    );

    /// <summary>
    /// The values of <c>log_level</c>, in any case. Source: CHANGELOG 1.7.0; tried with 1.6.5, which refuses ERROR, and
    /// 1.8.4.
    /// </summary>
    public static readonly AllowedValues LogLevels = new(
        ("DEBUG", Oldest, null),
        ("ERR", Oldest, null),
        ("ERROR", "1.7.0", null),
        ("INFO", Oldest, null),
        ("TRACE", Oldest, null),
        ("WARN", Oldest, null)
    );

    /// <summary>
    /// The top-level key also accepts the words of the <c>tls</c> block. Source: types/tls.go of 1.12.0; tried with
    /// 1.6.5, which refuses tls13, and 1.8.4.
    /// </summary>
    public static readonly AllowedValues TlsVersions = new(
        ("tls10", Oldest, null),
        ("tls11", Oldest, null),
        ("tls12", Oldest, null),
        ("tls13", "1.7.1", null),
        ("TLS_AUTO", "1.12.0", null),
        ("TLSv1_0", "1.12.0", null),
        ("TLSv1_1", "1.12.0", null),
        ("TLSv1_2", "1.12.0", null),
        ("TLSv1_3", "1.12.0", null)
    );

    /// <summary>Source: types/tls.go of 1.12.0 to 1.21; tried with 1.1.0 to 1.10.11.</summary>
    public static readonly AllowedValues CipherSuites = new(
        ("TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", Oldest, null),
        ("TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", Oldest, "1.12.0"),
        ("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", Oldest, null),
        ("TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", Oldest, null),
        ("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", Oldest, null),
        ("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", Oldest, "1.8.0"),
        ("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "1.12.0", null),
        ("TLS_ECDHE_ECDSA_WITH_RC4_128_SHA", Oldest, "1.8.0"),
        ("TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA", Oldest, "1.8.0"),
        ("TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", Oldest, null),
        ("TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", Oldest, "1.12.0"),
        ("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", Oldest, null),
        ("TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", Oldest, null),
        ("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", Oldest, null),
        ("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", Oldest, "1.8.0"),
        ("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "1.12.0", null),
        ("TLS_ECDHE_RSA_WITH_RC4_128_SHA", Oldest, "1.8.0"),
        ("TLS_RSA_WITH_3DES_EDE_CBC_SHA", Oldest, "1.8.0"),
        ("TLS_RSA_WITH_AES_128_CBC_SHA", Oldest, "1.8.0"),
        ("TLS_RSA_WITH_AES_128_CBC_SHA256", Oldest, "1.8.0"),
        ("TLS_RSA_WITH_AES_128_GCM_SHA256", Oldest, "1.8.0"),
        ("TLS_RSA_WITH_AES_256_CBC_SHA", Oldest, "1.8.0"),
        ("TLS_RSA_WITH_AES_256_GCM_SHA384", Oldest, "1.8.0"),
        ("TLS_RSA_WITH_RC4_128_SHA", Oldest, "1.8.0")
    );

    private const string Oldest = "1.1.0";

    private readonly ImmutableArray<(string Word, FirstReleases Since, FirstReleases? Until)> _words;

    private AllowedValues(params IEnumerable<(string Word, string Since, string? Until)> words) =>
        _words =
        [
            .. from word in words
            let until = word.Until is null ? null : FirstReleases.Parse(word.Until)
            select (word.Word, FirstReleases.Parse(word.Since), until),
        ];

    /// <summary>The words of all releases, in the order of the table.</summary>
    public IEnumerable<string> All => _words.Select(w => w.Word);

    /// <summary>
    /// The words that a release accepts, in the order of the table. Unsupported releases get those of the oldest one.
    /// </summary>
    public IEnumerable<string> KnownTo(ConsulVersion version)
    {
        var covered = version < ConsulVersion.Oldest ? ConsulVersion.Oldest : version;
        return _words.Where(w => w.Since.Include(covered) && w.Until?.Include(covered) is not true).Select(w => w.Word);
    }

    /// <summary>The next release that accepts a word which this one doesn't know. Null if there is none.</summary>
    public ConsulVersion? NextWith(string word, ConsulVersion version)
    {
        foreach (var (known, since, until) in _words)
            if (known == word && until is null && !since.Include(version))
                return since.FirstAfter(version);
        return null;
    }
}
