using CommandLine;

namespace ConsulGen.Cli.Commands;

[Example("consulgen status prod.yml")]
[Example("consulgen status prod.yml --format json")]
[Example("consulgen status prod.yml --history")]
[CommandGroup("Run a cluster")]
[Verb("status", HelpText = "Show how the cluster is doing. Exit with 1 if something needs attention.")]
internal sealed class StatusOptions : LauncherOptions
{
    [Choices("text", "json")]
    [Option("format", Default = "text", HelpText = "text or json.")]
    public string Format { get; set; } = "text";

    [Option("datacenter", MetaValue = "NAMES", HelpText = "Ask only these datacenters.")]
    public string? Datacenter { get; set; }

    [Option("history", HelpText = "List the last 100 runs that have changed the cluster.")]
    public bool History { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [.. base.ListVariables(), ("datacenter", Datacenter), ("history", History)];

    /// <summary>Waits for all servers at once, and not for long.</summary>
    public override IEnumerable<(string Name, string Value)> ListAnsibleDefaults() =>
        [("ANSIBLE_TIMEOUT", "5"), ("ANSIBLE_FORKS", "25")];
}

internal static class StatusCommand
{
    public static int Run(StatusOptions options, CliContext context)
    {
        if (options.Format is not ("text" or "json"))
            return context.RefuseFormat(options.Format, "text", "json");
        using var workspace = Workspace.Open(options, context);
        var launcher = new Launcher(workspace, options, context);
        var result = launcher.Run("status");
        if (options.Format == "json")
        {
            result.Lines.Clear();
            if (result.Data is { } data)
                JsonText.Write(context.Out, json => data.WriteTo(json));
        }

        var text = new LocationText(context.UseColor(options.Color));
        result.Lines = result.Lines.ConvertAll(line => line.StartsWith(' ') ? line : text.Paint(line, "1"));
        var code = launcher.Report(result);
        context.Note(launcher.Paint(result.Summary, result.HasSucceeded ? "32;1" : "31;1"));
        return code;
    }
}
