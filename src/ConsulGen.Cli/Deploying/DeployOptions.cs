using CommandLine;
using ConsulGen.Core.Formats;

namespace ConsulGen.Cli;

/// <summary>Options of the commands that use an inventory together with its bundle and its secrets.</summary>
internal abstract class WorkspaceOptions : CommandOptions
{
    private const string PathHelp = "A file or a directory. Default: " + DefaultInventory + ".";

    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = PathHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Option('o', "output", Default = DefaultOutput, MetaValue = "DIR", HelpText = "The bundle is in DIR/NAME.")]
    public string Output { get; set; } = DefaultOutput;

    [Option("secrets", MetaValue = "DIR", HelpText = SecretsHelp)]
    public string? Secrets { get; set; }

    [Option("vault-password-file", MetaValue = "FILE", HelpText = "For Ansible Vault. Default: Ansible's own setting.")]
    public string? VaultPasswordFile { get; set; }

    [Option("color", Default = ColorMode.Auto, HelpText = ColorHelp)]
    public ColorMode Color { get; set; }

    /// <summary>Only the commands that change something have this option.</summary>
    public virtual bool AllowDowngrade { get; set; }

    /// <summary>Only <c>prepare</c> has this option.</summary>
    public virtual bool SameCluster { get; set; }

    /// <summary>Whether the secrets stay as they are. Only <c>prepare</c> has this option.</summary>
    public virtual bool NoSecrets { get; set; }

    /// <summary>Whether certificates are renewed before they expire, and not only afterwards.</summary>
    public virtual bool RenewsEarly => true;

    /// <summary>Whether the command deploys all removals, so that their secrets needn't be kept.</summary>
    public virtual bool DeploysRemovals => false;

    /// <summary>The inventory and the options for its secrets, as another command needs them in a shell.</summary>
    public string DescribeInventory()
    {
        List<string> words = [Inventory];
        if (Secrets is not null)
            words.AddRange(["--secrets", Secrets]);
        if (VaultPasswordFile is not null)
            words.AddRange(["--vault-password-file", VaultPasswordFile]);
        return Shell.Line(words);
    }
}

/// <summary>Options of a command that passes more options on to Ansible.</summary>
internal interface IStartsAnsible
{
    /// <summary>What follows <c>--</c> in the command line. <c>ansible-playbook</c> gets it.</summary>
    ImmutableArray<string> Rest { get; set; }
}

/// <summary>Options of the commands that start the deployment engine.</summary>
internal abstract class LauncherOptions : WorkspaceOptions, IStartsAnsible
{
    public ImmutableArray<string> Rest { get; set; } = [];

    [Option("log", MetaValue = "FILE", HelpText = "Write each step, command and request there, without secrets.")]
    public string? Log { get; set; }

    /// <summary>The engine's variables for these options, without their prefix. It skips null and false.</summary>
    public virtual IEnumerable<(string Name, JsonNode? Value)> ListVariables() => [];

    /// <summary>Environment variables for Ansible, unless the user has set them.</summary>
    public virtual IEnumerable<(string Name, string Value)> ListAnsibleDefaults() => [];

    protected static ImmutableArray<string> SplitNames(string? names) =>
        [.. names?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? []];
}

/// <summary>Options of the commands that change a cluster.</summary>
internal abstract class ChangeOptions : LauncherOptions
{
    [Option("accept", MetaValue = "RISK", HelpText = "Accept risks for this run. Separate several with commas.")]
    public string? Accept { get; set; }

    [Option("take-lock", HelpText = "Take over the lock of a run that has ended.")]
    public bool TakeLock { get; set; }

    [Option("timeout", MetaValue = "SECONDS", HelpText = "How long to wait for a changed host. Default: 120.")]
    public int? Timeout { get; set; }

    [Option("allow-downgrade", HelpText = DowngradeHelp)]
    public override bool AllowDowngrade { get; set; }

    public ImmutableArray<string> AcceptedRisks => SplitNames(Accept);

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [("accept", Accept), ("take_lock", TakeLock), ("timeout", Timeout), ("allow_downgrade", AllowDowngrade)];
}

/// <summary>Options of the commands that can install Consul on a host.</summary>
internal abstract class InstallOptions : ChangeOptions
{
    [Option("binaries", MetaValue = "DIR", HelpText = "Has VERSION/amd64/consul, and so on, for `install: local`.")]
    public string? Binaries { get; set; }

    [Option("mirror", MetaValue = "URL", HelpText = "Download Consul from here, and not from HashiCorp.")]
    public string? Mirror { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [.. base.ListVariables(), ("binaries", Binaries), ("mirror", Mirror)];
}
