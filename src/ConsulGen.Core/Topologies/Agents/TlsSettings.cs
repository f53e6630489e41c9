using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>A TLS setting of an agent, with the key under which it is written.</summary>
/// <param name="Stanza">The block in <c>tls</c>. Null for a top-level key.</param>
public readonly record struct TlsSetting(string? Stanza, string Name, Value Value)
{
    /// <summary>The full path, such as <c>ca_file</c> or <c>tls.defaults.ca_file</c>.</summary>
    public string Key => Stanza is null ? Name : $"tls.{Stanza}.{Name}";

    public bool IsOn => Value is ScalarValue { Kind: ScalarKind.Boolean, Text: "true" };

    /// <summary>Whether it has a value. For Consul, an empty string means not set.</summary>
    public bool IsSet => Value is not ScalarValue { Text: "" };
}

/// <summary>
/// An agent's effective TLS settings for one of its interfaces. Since 1.12.0, they are in the <c>tls</c> block with its
/// defaults. The older top-level keys still work if the newer one is missing (agent/config/builder.go and
/// deprecated.go, 1.12.0 to 1.17).
/// </summary>
public readonly struct TlsSettings(Agent agent)
{
    public const string Rpc = "internal_rpc";
    public const string Https = "https";
    public const string Grpc = "grpc";

    public static readonly ImmutableArray<string> Interfaces = [Rpc, Https, Grpc];

    private readonly MapValue _tls = agent.Version.Has(Feature.TlsStanza) ? agent.Config.Map("tls") : MapValue.Empty;

    /// <summary>Whether the agent has no setting about TLS.</summary>
    public bool IsEmpty
    {
        get
        {
            foreach (var entry in agent.Config.Entries)
                if (IsTopLevelKey(entry.Key))
                    return false;
            return _tls.IsEmpty && !GetsCertificate;
        }
    }

    /// <summary>Whether a key outside the block <c>tls</c> names a certificate file or turns on verification.</summary>
    private static bool IsTopLevelKey(string key) =>
        key is "ca_file" or "ca_path" or "cert_file" or "key_file"
        || key is "verify_incoming" or "verify_incoming_https" or "verify_incoming_rpc"
        || key is "verify_outgoing" or "verify_server_hostname";

    /// <summary>Whether the agent gets its certificate from the servers.</summary>
    public bool GetsCertificate => agent.Automatic.RequestsCertificate || agent.Automatic.RequestsConfiguration;

    /// <summary>Whether one of the interfaces uses TLS, or the agent gets a certificate from the servers.</summary>
    public bool IsOn
    {
        get
        {
            foreach (var side in Interfaces)
                if (HasCa(side) || Find(side, "cert_file") is { IsSet: true })
                    return true;
            return GetsCertificate;
        }
    }

    public bool HasCa(string side) =>
        Find(side, "ca_file") is { IsSet: true } || Find(side, "ca_path") is { IsSet: true };

    /// <summary>
    /// Whether both certificate and key are set. Consul ignores one without the other (tried with 1.1.0 to 1.10.11).
    /// </summary>
    public bool HasCertificate(string side) =>
        Find(side, "cert_file") is { IsSet: true } && Find(side, "key_file") is { IsSet: true };

    /// <summary>
    /// How far RPC uses TLS: 0 without TLS, 1 with a certificate, 2 if the agent verifies outgoing connections, and 3
    /// if it verifies incoming ones too.
    /// </summary>
    public int RpcPhase
    {
        get
        {
            if (VerifyIncoming(Rpc) is not null)
                return 3;
            if (VerifyOutgoing(Rpc) is not null)
                return 2;
            return HasCertificate(Rpc) ? 1 : 0;
        }
    }

    /// <summary>
    /// Whether a change of <see cref="RpcPhase"/> needs a restart. A deployment asks each server for its phase, and
    /// after a reload, an old version still reports the phase with which it started.
    /// </summary>
    public bool NeedsRestartForPhase => agent.IsServer && IsOn && !agent.Version.Has(Feature.ReloadedSettingsReported);

    /// <summary>Whether the gRPC port needs a restart for a new value of this key. Other ports reload it.</summary>
    public bool NeedsRestartForGrpc(string key) =>
        key is "cert_file" or "key_file"
        && !agent.Version.Has(Feature.GrpcCertificateReloaded)
        && agent.Ports.Grpc.IsOpen
        && agent.Ports.Https.IsOpen;

    /// <summary>The setting that makes the interface require client certificates. Null if none does.</summary>
    public TlsSetting? VerifyIncoming(string side)
    {
        // Before 1.12.0, either key is enough, and neither applies to gRPC.
        if (agent.Version.Has(Feature.TlsStanza))
            return On(Find(side, "verify_incoming"));
        return side == Grpc ? null : On(TopLevel("verify_incoming")) ?? On(TopLevel(OldName(side, "verify_incoming")));
    }

    /// <summary>
    /// The setting that makes the agent use TLS for all outgoing connections and check them with the CA. Null if none
    /// does.
    /// </summary>
    public TlsSetting? VerifyOutgoing(string side) =>
        side switch
        {
            Grpc => null,
            Rpc => On(Find(side, "verify_outgoing"))
                ?? (agent.Version.Has(Feature.ServerHostnameImpliesOutgoing) ? VerifyServerHostname : null),
            _ => On(Find(side, "verify_outgoing")),
        };

    /// <summary>
    /// Implies <see cref="VerifyOutgoing"/> since 1.4.1. Before that it needs the CA too, but doesn't encrypt calls
    /// (tried with 1.1.0).
    /// </summary>
    public TlsSetting? VerifyServerHostname => On(Find(Rpc, "verify_server_hostname"));

    /// <summary>The setting that makes the interface accept only TLS 1.3. Null if none does.</summary>
    public TlsSetting? RequiresTls13(string side) =>
        Find(side, "tls_min_version") is { Value: ScalarValue { Text: "TLSv1_3" or "tls13" } } least ? least : null;

    /// <summary>The setting that applies to an interface. Null if there is none.</summary>
    public TlsSetting? Find(string side, string key)
    {
        if (FindInBlock(side, key) is { } own)
            return own;
        if (OldName(side, key) is { } specific && TopLevel(specific) is { } older)
            return older;
        // A top-level verify_incoming doesn't apply to gRPC, as in older releases.
        if (side == Grpc && key == "verify_incoming" && TopLevel(key) is not null)
            return null;
        return FindInBlock("defaults", key) ?? TopLevel(key);
    }

    /// <summary>
    /// The first certificate, key or CA whose path the author has chosen, and at which ConsulGen would
    /// install its own. Null if there is none, or if <c>tls.certificates</c> says whose files they are.
    /// </summary>
    public TlsSetting? FindUndecidedFile()
    {
        if (IsEmpty || agent.Security.Tls?.Text("certificates") is not null)
            return null;
        foreach (var side in Interfaces)
            foreach (var key in (string[])["cert_file", "key_file", "ca_file", "ca_path"])
                if (Find(side, key) is { Value: ScalarValue { Text: ['/', ..] } path } setting)
                    if (agent.Security.Tls is null || !Tls.IsDefaultPath(path.Text, agent.Install.ConfigDir))
                        return setting;
        return null;
    }

    /// <summary>A setting in a part of the <c>tls</c> block, such as <c>defaults</c>.</summary>
    private TlsSetting? FindInBlock(string stanza, string key) =>
        SettingOf(_tls.Map(stanza)[key]) is { } value ? new TlsSetting(stanza, key, value) : null;

    /// <summary>A setting at the top level of the configuration, where versions before 1.12.0 have it.</summary>
    private TlsSetting? TopLevel(string? key) =>
        key is not null && SettingOf(agent.Config[key]) is { } value ? new TlsSetting(null, key, value) : null;

    private static Value? SettingOf(Value? value) => value is ScalarValue { Kind: ScalarKind.Null } ? null : value;

    private static TlsSetting? On(TlsSetting? setting) => setting is { IsOn: true } ? setting : null;

    private static string? OldName(string side, string key) =>
        (side, key) switch
        {
            (Https, "verify_incoming") => "verify_incoming_https",
            (Rpc, "verify_incoming") => "verify_incoming_rpc",
            (Rpc, "verify_server_hostname") => "verify_server_hostname",
            _ => null,
        };
}

/// <summary>The TLS files that an agent's settings name by absolute path, without duplicates.</summary>
internal sealed record TlsFiles(
    ImmutableArray<string> Cas,
    ImmutableArray<(string Certificate, string Key)> Certificates
)
{
    /// <summary>An example of a file in a directory of CAs.</summary>
    private const string InDirectory = "/consul-agent-ca.pem";

    public static TlsFiles UsedBy(Agent agent)
    {
        var cas = new List<string>(1);
        var certificates = new List<(string, string)>(1);
        var tls = agent.Tls;
        if (tls.IsEmpty)
            return new TlsFiles([], []);
        foreach (var side in TlsSettings.Interfaces)
        {
            if (PathOf(tls, side, "ca_file") is { } file)
                AddTo(cas, file);
            if (PathOf(tls, side, "ca_path") is { } directory)
                AddTo(cas, directory.TrimEnd('/') + InDirectory);
            if (PathOf(tls, side, "cert_file") is { } certificate && PathOf(tls, side, "key_file") is { } key)
                AddTo(certificates, (certificate, key));
        }

        return new TlsFiles([.. cas], [.. certificates]);
    }

    private static void AddTo<T>(List<T> list, T item)
    {
        if (!list.Contains(item))
            list.Add(item);
    }

    private static string? PathOf(TlsSettings tls, string side, string key)
    {
        if (tls.Find(side, key) is not { IsSet: true } setting)
            return null;
        var path = setting.Value.ToString() ?? "";
        return path.StartsWith('/') && path != "/" ? path : null;
    }
}

/// <summary>
/// <c>tls_ecdh_curves</c> of 2.1.0, the groups for TLS key exchange. Source: Consul's documentation of 2.1, "TLS
/// configuration reference" and "Upgrading specific versions".
/// </summary>
public static class TlsCurves
{
    public const string Key = "tls_ecdh_curves";

    private const string HighestVersion = "TLSv1_3";

    /// <summary>The groups for the key exchange, in Consul's spelling.</summary>
    public static readonly ImmutableArray<string> Groups = ["P-256", "P-384", "P-521", "X25519", "X25519MLKEM768"];

    /// <summary>Whether an interface with TLS uses the new default groups.</summary>
    public static bool IsAutomatic(Agent agent) => AutomaticOn(agent) is not null;

    /// <summary>The <c>tls_min_version</c> that turns the new default groups on. Null if there is none.</summary>
    private static TlsSetting? AutomaticOn(Agent agent)
    {
        var tls = agent.Tls;
        foreach (var side in TlsSettings.Interfaces)
        {
            if (!tls.HasCertificate(side) || LeastVersion(tls, side) is not { } least)
                continue;
            var hasOwnGroups = tls.Find(side, Key) is { IsSet: true };
            if (Text(least) == HighestVersion && !hasOwnGroups)
                return least;
        }

        return null;
    }

    /// <summary>The setting of the minimum TLS version if that version has no such groups. Otherwise null.</summary>
    public static TlsSetting? TooLow(TlsSettings tls, string side) =>
        LeastVersion(tls, side) is { } least && Text(least) is "TLSv1_0" or "TLSv1_1" ? least : null;

    private static string? Text(TlsSetting setting) =>
        (setting.Value as ScalarValue)?.Text switch
        {
            "tls10" => "TLSv1_0",
            "tls11" => "TLSv1_1",
            "tls13" => HighestVersion,
            var word => word,
        };

    private static TlsSetting? LeastVersion(TlsSettings tls, string side) => tls.Find(side, "tls_min_version");
}

/// <summary>
/// <c>auto_encrypt</c>, by which clients get certificates from servers, and <c>auto_config</c>, by which they get their
/// whole configuration.
/// </summary>
public readonly struct AutomaticSettings(Agent agent)
{
    /// <summary>Whether a server signs certificates for clients.</summary>
    public bool IssuesCertificates => agent.Config.Map("auto_encrypt").Flag("allow_tls") is true;

    /// <summary>The key with which a server that issues certificates also requires them from its callers.</summary>
    public string VerifyIncomingKey
    {
        get
        {
            if (agent.Version.Has(Feature.TlsStanza))
                return "tls.internal_rpc.verify_incoming";
            if (agent.Version.Has(Feature.VerifyIncomingOfRpcIsEnough))
                return "verify_incoming_rpc";
            return "verify_incoming";
        }
    }

    /// <summary>Whether a server accepts certificates from <c>auto_encrypt</c>.</summary>
    public bool TrustsMesh =>
        IssuesCertificates
        || (agent.Version.Has(Feature.AutoConfigTrustsMesh) && agent.Mesh.IsOn && SendsConfiguration);

    /// <summary>Whether a server gives clients their configuration.</summary>
    public bool SendsConfiguration => agent.Config.Map("auto_config").Map("authorization").Flag("enabled") is true;

    /// <summary>Whether a client gets its certificate from servers.</summary>
    public bool RequestsCertificate => agent.Config.Map("auto_encrypt").Flag("tls") is true;

    /// <summary>Whether a client gets its TLS, gossip and ACL settings from servers.</summary>
    public bool RequestsConfiguration => agent.Config.Map("auto_config").Flag("enabled") is true;
}
