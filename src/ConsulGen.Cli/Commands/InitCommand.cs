using CommandLine;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen init cluster --preset ha-lb")]
[CommandGroup("Start")]
[Verb("init", HelpText = "Create a commented inventory, by default with TLS and ACLs.")]
internal sealed class InitOptions : CommandOptions
{
    [Value(0, MetaName = "PATH", Default = ".", HelpText = "A .yml file, or a directory. Default: inventory.yml.")]
    public string Path { get; set; } = ".";

    [PresetChoices]
    [Option(
        "preset",
        Default = "ha",
        MetaValue = "NAME",
        HelpText = "single, ha (3 servers), ha-lb, production, multi-dc, one-host or supervisor."
    )]
    public string Preset { get; set; } = "ha";
}

internal sealed class PresetChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => InitCommand.Presets;
}

internal static class InitCommand
{
    private const string Prefix = "presets/";

    private const string FileName = "inventory.yml";

    /// <summary>
    /// Placeholder for the Consul release in a preset. It has the usual length, so that comments line up.
    /// </summary>
    private const string VersionMark = "@@@@@";

    private static readonly string VersionText = ConsulVersion.Recommended.ToString();

    /// <summary>The names of the embedded presets.</summary>
    public static IEnumerable<string> Presets => Resources.List(Prefix, ".yml", typeof(InitCommand).Assembly);

    public static int Run(InitOptions options, CliContext context)
    {
        if (!Presets.Contains(options.Preset))
            throw new InputException(
                $"Unknown preset \"{options.Preset}\". {Suggestion.DescribeChoices(options.Preset, [.. Presets])}"
            );
        var isFile = Path.GetExtension(options.Path) is ".yml" or ".yaml" && !Directory.Exists(options.Path);
        var directory = isFile ? InventoryInput.DirectoryOf(options.Path) : options.Path;
        LinkPolicy.Check(directory);
        var defaultPath = directory == "." ? FileName : LocalPath.Join(directory, FileName);
        var path = isFile ? options.Path : defaultPath;
        var preset = Resources.Text($"{Prefix}{options.Preset}.yml", typeof(InitCommand).Assembly);
        var text = preset.Replace(VersionMark, VersionText, StringComparison.Ordinal);
        text = InventoryId.AddTo(text, InventoryId.Create());
        try
        {
            Directory.CreateDirectory(directory);
            using var file = new FileStream(path, FileMode.CreateNew);
            file.Write(Encoding.UTF8.GetBytes(text));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException(
                File.Exists(path) ? $"{path} already exists." : $"Can't write {path}: {e.Message}"
            );
        }

        context.Note($"Created {path} with Consul {VersionText}, the maintained release. {ConsulVersion.Tested}");
        context.Note("Put your hosts into it. Then generate their files, and check the result:");
        context.Note("  " + Shell.Line("consulgen", "build", path));
        context.Note("  " + Shell.Line("consulgen", "check", path));
        return ExitCode.Ok;
    }
}
