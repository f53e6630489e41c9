namespace ConsulGen.Core.Topologies;

/// <summary>What a stranger can do. A stranger is a machine that the inventory doesn't list, without secrets.</summary>
public enum Ability
{
    /// <summary>Become a member: of the gossip pool, or of Raft, which copies all data and tokens to it.</summary>
    Join,

    /// <summary>Get a client certificate from <c>auto_encrypt</c>.</summary>
    GetCertificate,

    /// <summary>Get the certificate of a service of the mesh over gRPC, and so pass its intentions.</summary>
    Impersonate,

    Read,

    Write,

    /// <summary>Capture a token or a password that crosses the network in plain text.</summary>
    Listen,
}

/// <summary>The setting that takes an <see cref="Ability"/> away.</summary>
public enum Safeguard
{
    Gossip,

    Tls,

    Acl,

    /// <summary>TLS for the API, for gRPC or for a site.</summary>
    Https,

    /// <summary>An agent without the default token that ConsulGen adds for DNS.</summary>
    NoDefaultToken,
}

/// <summary>An ability that a stranger has on a path.</summary>
/// <param name="IsAllowed">Whether the inventory has declined the safeguard, such as with <c>tls: false</c>.</param>
public sealed record Exposure(AccessPath Path, Ability Ability, Safeguard Missing, bool IsAllowed);
