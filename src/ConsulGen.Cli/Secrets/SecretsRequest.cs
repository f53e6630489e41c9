namespace ConsulGen.Cli;

/// <summary>What a command wants from a <see cref="SecretsRun"/>, named as the options of <c>secrets</c>.</summary>
/// <param name="Inventory">The inventory's path, for the commands in messages.</param>
internal sealed record SecretsRequest(string Inventory)
{
    public const string DefaultRenewal = "30d";

    /// <summary>The directory of the secrets, or null for the default.</summary>
    public string? Output { get; init; }

    /// <summary>The directory of the bundles, for the commands in messages. Null if the command builds none.</summary>
    public string? Bundles { get; init; }

    public bool NewCluster { get; init; }

    public string? From { get; init; }

    public bool Check { get; init; }

    public string? Rotate { get; init; }

    public string? DropPrevious { get; init; }

    public string? VaultPasswordFile { get; init; }

    public TimeSpan RenewBefore { get; init; } = Duration.Parse(DefaultRenewal)!.Value;
}
