using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The inventory's <c>tls</c> block. RPC requires client certificates. The HTTPS API and gRPC don't, because browsers,
/// Prometheus and Envoy have none, and use tokens instead.
/// </summary>
public static class Tls
{
    private const string Loopback = "127.0.0.1";
    private const string CaName = "ca.pem";
    private const string CertificateName = "agent.pem";
    private const string KeyName = "agent-key.pem";

    /// <summary>Whether the block uses this path unless it names another one.</summary>
    internal static bool IsDefaultPath(string path, string configDir) =>
        ((string[])[CaName, CertificateName, KeyName]).Any(name => path == DefaultPath(configDir, name).Text);

    /// <summary>
    /// The <c>tls</c> block that leaves an agent's certificates on its host, and adds no setting to the keys that the
    /// author has written below <c>agent</c>.
    /// </summary>
    public static MapValue KeepCertificates(MapValue config, bool isServer)
    {
        List<(string, Value)> block = [("certificates", ScalarValue.From("external"))];
        foreach (var file in (string[])["ca", "cert", "key"])
            if (!Has($"defaults.{file}_file"))
                block.Add((file, new ScalarValue(ScalarKind.Null, "null")));
        var verifiesServers = Has("defaults.verify_outgoing") && Has("internal_rpc.verify_server_hostname");
        var verifiesIncoming = Has("internal_rpc.verify_incoming") || Has("defaults.verify_incoming");
        if (!verifiesServers || (isServer && !verifiesIncoming))
            block.Add(("verify", ScalarValue.From("none")));
        return MapValue.Derived(block);

        bool Has(string setting) => KeySpellings.Find("tls." + setting).Any(k => config.At(k.Path.Split('.')) != null);
    }

    /// <summary>Whether clients get their certificates from servers.</summary>
    internal static bool UsesAutoEncrypt(MapValue? block) => block?.Text("clients") == "auto_encrypt";

    /// <summary>A pool of clients uses <c>auto_encrypt</c> by default, so that each machine has its own key.</summary>
    internal static MapValue? AddPoolDefaults(MapValue? block) =>
        block is null || HasExternalCertificates(block)
            ? block
            : MapValue.Sorted(
                Merge.Maps(MapValue.Derived(("clients", ScalarValue.From("auto_encrypt"))), block).Entries,
                block.Origin
            );

    /// <summary>Whether another program keeps the agent's CA, certificate and key on its host.</summary>
    internal static bool HasExternalCertificates(MapValue? block) => block?.Text("certificates") == "external";

    /// <summary>Turns the <c>tls</c> preset into an agent's keys, in the spelling of its version.</summary>
    public static MapValue Resolve(MapValue block, AgentSecurity agent)
    {
        var keys = new SecurityKeys(block, agent);
        var requestsCert = RequestsCertificate(block, agent);
        var directory = agent.Host.ConfigDir;
        keys.Add("tls.defaults.ca_file", keys.Or(DefaultPath(directory, CaName), "ca"));
        if (requestsCert)
        {
            keys.Add("auto_encrypt.tls", keys.DerivedFrom(block["clients"], ScalarValue.From(true)));
        }
        else
        {
            keys.Add("tls.defaults.cert_file", keys.Or(DefaultPath(directory, CertificateName), "cert"));
            keys.Add("tls.defaults.key_file", keys.Or(DefaultPath(directory, KeyName), "key"));
        }

        var issuesCerts = agent.IsServer && (UsesAutoEncrypt(block) || agent.HasAutoClients);
        if (issuesCerts)
            keys.Add("auto_encrypt.allow_tls", keys.DerivedFrom(block["clients"], ScalarValue.From(true)));
        AddVerification(keys, block, agent, issuesCerts);
        if (block.Flag("https") is true)
            AddHttps(keys, block, agent, requestsCert);
        if (requestsCert && CertificateNames.ListAdded(block).Any() && agent.Version.Has(Feature.AutoEncryptNames))
            RequestNames(keys, block, agent, CertificateNames.ListAdded(block));
        AddGrpc(keys, agent, requestsCert);
        return keys.Generated;
    }

    internal static bool RequestsCertificate(MapValue? block, AgentSecurity agent) =>
        !agent.IsServer && UsesAutoEncrypt(block) && agent.Version.Has(Feature.AutoEncrypt);

    private static void AddVerification(SecurityKeys keys, MapValue block, AgentSecurity agent, bool issuesCerts)
    {
        var strictness = keys.Verification;
        if (strictness == Verification.None)
            return;
        var on = keys.DerivedFrom(block["verify"], ScalarValue.From(true));
        keys.Add("tls.defaults.verify_outgoing", on);
        keys.Add("tls.internal_rpc.verify_server_hostname", on);
        // Clients have no RPC port.
        if (strictness != Verification.Full || !agent.IsServer)
            return;
        // Some old servers refuse to issue certificates unless they verify callers on all interfaces.
        var needsAllInterfaces =
            issuesCerts
            && agent.Version.Has(Feature.AutoEncryptNeedsVerifyIncoming)
            && !agent.Version.Has(Feature.VerifyIncomingOfRpcIsEnough);
        keys.Add(needsAllInterfaces ? "tls.defaults.verify_incoming" : "tls.internal_rpc.verify_incoming", on);
    }

    /// <summary>
    /// With HTTPS, the plain HTTP port listens only on the host itself, so that no token is sent unencrypted.
    /// </summary>
    internal static void AddHttps(SecurityKeys keys, MapValue block, AgentSecurity agent, bool requestsCert)
    {
        var https = block["https"];
        if (!requestsCert || agent.Version.Has(Feature.AutoEncryptNames))
        {
            keys.Add("ports.https", keys.DerivedFrom(https, ScalarValue.From(GetDefaultPort("https"))));
            if (requestsCert)
                RequestNames(keys, block, agent, []);
        }

        var local = agent.Host.ClientAddress.Length > 0 ? SelectLoopbackAddresses(agent.Host.ClientAddress) : "";
        if (local != agent.Host.ClientAddress)
            keys.Add("addresses.http", keys.DerivedFrom(https, ScalarValue.From(local)));
    }

    /// <summary>Asks for the names that callers use. A server only knows the node's name.</summary>
    private static void RequestNames(
        SecurityKeys keys,
        MapValue block,
        AgentSecurity agent,
        IEnumerable<ScalarValue> added
    )
    {
        var https = block["https"];
        keys.Add("auto_encrypt.dns_san", Names(false));
        keys.Add("auto_encrypt.ip_san", Names(true));

        ListValue? Names(bool areIPs)
        {
            var known = agent.BalancerAddresses.Where(f => Address.IsIP(f) == areIPs).ToList();
            if (agent.Host.HasIP == areIPs)
                known.Insert(0, "${address}");
            ImmutableArray<Value> names =
            [
                .. known.Select(name => keys.DerivedFrom(https, ScalarValue.From(name))),
                .. added.Where(name => Pool.BecomesIP(name.Text) == areIPs && !known.Contains(name.Text)),
            ];
            return names.IsEmpty ? null : new ListValue(names) { Origin = https?.Origin ?? block.Origin };
        }
    }

    private static ScalarValue DefaultPath(string configDir, string name) =>
        ScalarValue.From($"{configDir.TrimEnd('/')}/tls/{name}");

    private static int GetDefaultPort(string port) =>
        PortName.Find(port)?.Standard ?? throw new ArgumentException($"no port {port}", nameof(port));

    /// <summary>The loopback addresses among some addresses, or the default one.</summary>
    private static string SelectLoopbackAddresses(string addresses)
    {
        var local = addresses
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Where(a => Address.IsLoopback(a) || a.StartsWith("unix://", StringComparison.Ordinal))
            .ToList();
        return local.Count > 0 ? string.Join(' ', local) : Loopback;
    }

    /// <summary>
    /// Adds the gRPC settings for TLS. An agent with a certificate and a plain gRPC port doesn't start unless
    /// <c>ports.grpc_tls</c> is set too.
    /// </summary>
    private static void AddGrpc(SecurityKeys keys, AgentSecurity agent, bool requestsCert)
    {
        var hasPlainPort = agent.Host.Grpc > 0;
        if (hasPlainPort && agent.Host.GrpcTls is null && agent.Version.Has(Feature.GrpcTlsPort))
            keys.Add("ports.grpc_tls", keys.DerivedFrom(null, ScalarValue.From(GetDefaultPort("grpc_tls"))));
        if (requestsCert && (hasPlainPort || agent.Host.GrpcTls > 0))
            keys.Add("tls.grpc.use_auto_cert", keys.DerivedFrom(null, ScalarValue.From(true)));
    }
}
