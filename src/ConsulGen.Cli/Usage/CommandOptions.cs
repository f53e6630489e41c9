using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Options of all commands, and texts that several share.</summary>
internal abstract class CommandOptions
{
    /// <summary>The inventory that commands use by default.</summary>
    public const string DefaultInventory = InventoryInput.DefaultPath;

    /// <summary>The directory of the bundles by default.</summary>
    public const string DefaultOutput = Core.Inventories.Inventory.UsualOutput;

    protected const string InventoryHelp =
        "A file, a directory, or - for standard input. Default: " + DefaultInventory + ".";

    protected const string SecretsHelp = "Directory of the secrets. Default: deploy.secrets, or secrets/NAME.";

    protected const string VaultHelp = "Encrypt the secrets with Ansible Vault. Default: Ansible's own setting.";

    protected const string DowngradeHelp = "Go on although a newer ConsulGen has written the bundle or the cluster.";

    protected const string ProfileHelp = "Set of rules: default, dev or production.";

    protected const string ColorHelp = "auto, always or never. NO_COLOR also disables colors.";

    [Option('q', "quiet", HelpText = "Hide progress and summaries.")]
    public bool Quiet { get; set; }

    /// <summary>
    /// Arguments after those that the command has. CommandLineParser would ignore them, so a CI job that names two
    /// files would pass although only one was checked.
    /// </summary>
    [Value(int.MaxValue, Hidden = true)]
    public IEnumerable<string> ExtraArguments { get; set; } = [];
}

/// <summary>Options of commands that report findings.</summary>
internal abstract class CommonOptions : CommandOptions
{
    [Option(
        "fail-on",
        MetaValue = "LEVEL",
        Default = Severity.Error,
        HelpText = "Exit with 1 for findings of this severity: error, warning or info."
    )]
    public Severity FailOn { get; set; }

    [Option("profile", Default = Profile.Default, HelpText = ProfileHelp)]
    public Profile Profile { get; set; }

    [Option("color", Default = ColorMode.Auto, HelpText = ColorHelp)]
    public ColorMode Color { get; set; }
}
