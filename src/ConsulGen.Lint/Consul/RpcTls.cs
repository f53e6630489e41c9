using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>An agent's TLS settings for calls between agents and servers.</summary>
/// <param name="RequiresTls">Whether it makes calls only with TLS.</param>
/// <param name="PrefersTls">Whether it makes calls with TLS if the server has a certificate.</param>
/// <param name="RequiresClientCertificate">Whether it is a server that requires a certificate from callers.</param>
/// <param name="UsesAutoEncrypt">Whether it gets its certificate from the servers.</param>
public readonly record struct RpcTls(
    bool HasCertificate,
    bool RequiresTls,
    bool PrefersTls,
    bool RequiresClientCertificate,
    bool UsesAutoEncrypt,
    bool VerifiesName
)
{
    public bool PresentsCertificate => HasCertificate || UsesAutoEncrypt;

    /// <summary>Reads what an agent offers and requires on RPC connections.</summary>
    public static RpcTls FromAgent(Agent agent)
    {
        var settings = agent.Tls;
        var getsCertificate = !agent.IsServer && settings.GetsCertificate;
        var requiresTls = getsCertificate || settings.VerifyOutgoing(TlsSettings.Rpc) is not null;
        var caTurnsOnTls = !agent.Version.Has(Feature.CallsPlainWithoutVerifyOutgoing);
        return new RpcTls(
            HasCertificate: settings.HasCertificate(TlsSettings.Rpc),
            RequiresTls: requiresTls,
            PrefersTls: requiresTls || (settings.HasCa(TlsSettings.Rpc) && caTurnsOnTls),
            RequiresClientCertificate: agent.IsServer && settings.VerifyIncoming(TlsSettings.Rpc) is not null,
            UsesAutoEncrypt: getsCertificate,
            VerifiesName: settings.VerifyServerHostname is not null
        );
    }

    /// <summary>Why a call to the server fails, or null if the call works.</summary>
    public RpcFailure? FailureTo(RpcTls server)
    {
        if (server.RequiresClientCertificate && !(PrefersTls && PresentsCertificate))
            return RpcFailure.ClientCertificateMissing;
        // A client that gets its certificate from servers waits until one can issue it.
        if (RequiresTls && !UsesAutoEncrypt && !server.HasCertificate)
            return RpcFailure.ServerCertificateMissing;
        return null;
    }
}

/// <summary>Why an agent can't call a server's RPC port.</summary>
public enum RpcFailure
{
    /// <summary>The server requires a certificate, and the caller has none that the server trusts.</summary>
    ClientCertificateMissing,

    /// <summary>The caller requires TLS, and the server has no certificate.</summary>
    ServerCertificateMissing,
}
