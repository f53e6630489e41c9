namespace ConsulGen.Secrets;

/// <summary>What the user wants from an update. Most properties are options of <c>consulgen secrets</c>.</summary>
/// <param name="SecretsCommand">The <c>consulgen secrets</c> command for this directory, for messages.</param>
/// <param name="RepairCommand">The command that repairs all files after a Git merge, for messages.</param>
public sealed record SecretsRequest(IExternalSecrets External, string SecretsCommand, string RepairCommand)
{
    /// <summary>The name for all secrets that ConsulGen has created.</summary>
    public const string All = "all";

    /// <summary>The name for the secrets of removed hosts and tokens. See <see cref="KeepsUnused"/>.</summary>
    public const string Unused = "unused";

    /// <summary>How long a new certificate is valid, unless its CA expires earlier.</summary>
    public static TimeSpan CertificateLifetime => CertificateAuthority.CertificateLifetime;

    /// <summary>Two months and a margin, so that a team that runs monthly can miss one run.</summary>
    public static TimeSpan DefaultRenewBefore => TimeSpan.FromDays(70);

    /// <summary>A certificate that expires within this time has missed its renewal.</summary>
    public static TimeSpan OverdueBefore => TimeSpan.FromDays(30);

    /// <summary>Renews certificates that expire within this time. Below <see cref="CertificateLifetime"/>.</summary>
    public TimeSpan RenewBefore { get; init; } = DefaultRenewBefore;

    /// <summary>Whether a cluster without an index may get a CA, a gossip key and a management token.</summary>
    public bool NewCluster { get; init; }

    /// <summary>Whether it is a problem if all clusters already have their secrets.</summary>
    public bool RefusesExisting { get; init; }

    /// <summary>
    /// Whether the tokens and certificates that the inventory no longer needs stay. Their removal may never be
    /// deployed, and nothing could restore them.
    /// </summary>
    public bool KeepsUnused { get; init; }

    /// <summary>The secrets to take over: another directory of secrets, single files, or agents' files.</summary>
    public IReadOnlyDirectory? From { get; init; }

    /// <summary>Null if the update takes no step of a rotation.</summary>
    public RotationStep? Step { get; init; }

    /// <summary>What takes the <see cref="Step"/>: <c>ca</c>, hosts, tokens, groups, or <see cref="All"/>.</summary>
    public ImmutableArray<string> Names { get; init; } = [];

    /// <inheritdoc cref="SecretIndex.Inventory"/>
    public string? Inventory { get; init; }
}
