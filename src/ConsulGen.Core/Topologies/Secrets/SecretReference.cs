namespace ConsulGen.Core.Topologies;

/// <summary>The name of a secret in a cluster's directory of secrets.</summary>
/// <param name="Text">
/// As the index and bundles write it. That is either the relative path of the secret's own file, such as
/// <c>ca.pem</c>, or <c>GROUP#NAME</c>, such as <c>tokens.json#dc1.web1.agent</c>. The secrets of a group share files,
/// and only the index says which file has which value.
/// </param>
public sealed record SecretReference(string Text)
{
    private const char Separator = '#';

    public static SecretReference Ca { get; } = new(SecretFiles.Ca);

    public static SecretReference CaKey { get; } = new(SecretFiles.CaKey);

    /// <inheritdoc cref="SecretFiles.NextCaKey"/>
    public static SecretReference NextCaKey { get; } = new(SecretFiles.NextCaKey);

    public static SecretReference GossipKey { get; } = new(SecretFiles.GossipKey);

    public static SecretReference ManagementToken { get; } = new(SecretFiles.ManagementToken);

    /// <inheritdoc cref="SecretFiles.StateKey"/>
    public static SecretReference StateKey { get; } = new(SecretFiles.StateKey);

    /// <summary>The ordinal order of <see cref="Text"/>.</summary>
    public static IComparer<SecretReference> Order { get; } =
        Comparer<SecretReference>.Create((a, b) => string.CompareOrdinal(a.Text, b.Text));

    /// <summary>False if the secret has its own file.</summary>
    public bool IsInGroup => Text.Contains(Separator, StringComparison.Ordinal);

    /// <summary>The group, such as <c>tokens.json</c>, or the path of the secret's own file.</summary>
    public string GroupOrFile => Text.Split(Separator, 2)[0];

    /// <summary>The name in the group, such as <c>dc1.web1.agent</c>, or the path of the secret's own file.</summary>
    public string Name => Text.Split(Separator, 2)[^1];

    /// <summary>Whether it is an ACL token, other than the management token.</summary>
    public bool IsToken => IsInGroup && GroupOrFile == SecretFiles.Tokens;

    public bool IsPrivateKey => !IsInGroup && Text.EndsWith("-key.pem", StringComparison.Ordinal);

    /// <summary>Whether it is a certificate that the CA has issued, or the key of one.</summary>
    public bool IsIssued =>
        Text.Split('/') is ["hosts" or "pools", _, _] or ["prometheus.pem" or "prometheus-key.pem"];

    /// <param name="group">One of the groups in <see cref="SecretFiles"/>.</param>
    public static SecretReference InGroup(string group, string name) => new($"{group}{Separator}{name}");

    public override string ToString() => Text;
}
