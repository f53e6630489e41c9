using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// The parts of a secret's reference. That is either the path of its own file, or <c>GROUP#NAME</c>, such as
/// <c>tokens.json#dc1.web1.agent</c>.
/// </summary>
internal static class SecretReference
{
    public static bool IsInGroup(string reference) => reference.Contains('#');

    /// <summary>The whole reference if the secret has its own file.</summary>
    public static string GroupOf(string reference) => reference.Split('#', 2)[0];

    /// <summary>The whole reference if the secret has its own file.</summary>
    public static string NameOf(string reference) => reference.Split('#', 2)[^1];

    /// <summary>Whether it is an ACL token, other than the management token.</summary>
    public static bool IsToken(string reference) =>
        reference.StartsWith(SecretFiles.Tokens + "#", StringComparison.Ordinal);

    public static bool IsPrivateKey(string reference) =>
        !IsInGroup(reference) && reference.EndsWith("-key.pem", StringComparison.Ordinal);

    /// <summary>Whether it is a certificate that the CA has issued, or the key of one.</summary>
    public static bool IsIssued(string reference) =>
        reference.Split('/') is ["hosts" or "pools", _, _] or ["prometheus.pem" or "prometheus-key.pem"];
}
