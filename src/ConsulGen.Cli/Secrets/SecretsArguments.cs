using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>The arguments that say where an inventory's secrets are. Commands in messages repeat them.</summary>
/// <param name="Inventory">The inventory's path.</param>
/// <param name="DirectoryOption">The directory of the secrets, or null for the default.</param>
internal sealed record SecretsArguments(
    Topology Topology,
    string Inventory,
    string? DirectoryOption = null,
    string? VaultPasswordFile = null
)
{
    /// <inheritdoc cref="Ownership.IsSameCluster"/>
    public bool IsSameCluster { get; init; }

    /// <summary>The directory of the secrets, from the current directory.</summary>
    public string Directory => DirectoryOption ?? DefaultDirectory;

    /// <summary>Whether no branch of Git could bring back the secrets of a removed host.</summary>
    public bool KeepsUnused(GitSession git) => !SecretsInGit.FollowsBranches(Directory, Inventory, git);

    private string DefaultDirectory => SecretsDirectory.FindDefault(Topology);

    /// <summary>
    /// Returns the vault for the secrets, or null if they stay plain text. Ansible's own password encrypts a new
    /// directory, but only <c>--vault-password-file</c> encrypts one that has plain secrets.
    /// </summary>
    public AnsibleVault? FindVault(CliContext context)
    {
        var vault = VaultPasswords.FindVault(VaultPasswordFile, context);
        if (vault is null || VaultPasswordFile is not null)
            return vault;
        return Open(vault: null).HasPlainCluster(Topology) ? null : vault;
    }

    /// <inheritdoc cref="Ownership.RequireOwnSecrets"/>
    public void RequireOwn(CliContext context)
    {
        if (!Topology.RequiredSecrets.IsEmpty)
            CreateOwnership(context).RequireOwnSecrets(Directory);
    }

    /// <inheritdoc cref="Ownership.RequireOwnBundle"/>
    public void RequireOwnBundle(string output, CliContext context) =>
        CreateOwnership(context).RequireOwnBundle(output, Directory);

    /// <summary>Gives access to the secrets for reading. It takes no lock.</summary>
    public StoredSecrets Open(AnsibleVault? vault) => new(new LocalDirectory(Directory), vault);

    public KnownSecrets OpenKnownSecrets() => new(Topology, new LocalDirectory(Directory));

    /// <summary>The request of <c>consulgen secrets</c> without any further option.</summary>
    public SecretsRequest CreateRequest(CliContext context) =>
        new(new ExternalSecrets(Topology, context), FormatCommand("secrets"), RepairCommand: FormatCommand("secrets"))
        {
            Inventory = CreateOwnership(context).ChooseOwnerOfSecrets(Directory),
            KeepsUnused = KeepsUnused(context.Git),
        };

    /// <summary>A command line for the same inventory, directory and password file.</summary>
    /// <param name="command">Such as <c>secrets</c> or <c>apply</c>.</param>
    public string FormatCommand(string command, params string[] options)
    {
        List<string> words = ["consulgen", command, Inventory];
        if (Directory != DefaultDirectory)
            words.AddRange([command == "secrets" ? "-o" : "--secrets", Directory]);
        if (VaultPasswordFile is { } file)
            words.AddRange(["--vault-password-file", file]);
        return Shell.Line([.. words, .. options]);
    }

    /// <param name="output">The directory of the bundles.</param>
    public string FormatPrepareCommand(string output) =>
        FormatCommand("prepare", output == CommandOptions.DefaultOutput ? [] : ["-o", output]);

    private Ownership CreateOwnership(CliContext context) =>
        new(Topology, Inventory, context) { IsSameCluster = IsSameCluster };
}
