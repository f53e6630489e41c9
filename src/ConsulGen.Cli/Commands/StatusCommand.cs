using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen status prod.yml")]
[Example("consulgen status prod.yml --format json")]
[CommandGroup("Run a cluster")]
[Verb("status", HelpText = "Show how the cluster is doing. Exit with 1 if something needs attention.")]
internal sealed class StatusOptions : LauncherOptions
{
    [Choices("text", "json")]
    [Option("format", Default = "text", HelpText = "text or json.")]
    public string Format { get; set; } = "text";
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
        var urls = WebUi.ListUrls(workspace.Topology).ToList();
        result.Lines.AddRange(urls.Select(url => $"The web UI is at {url}"));
        if (options.Format == "json")
        {
            var data = result.Data ?? [];
            data["ui"] = new JsonArray([.. urls.Select(url => (JsonNode)url)]);
            JsonText.Write(context.Out, json => data.WriteTo(json));
            result.Lines.Clear();
        }

        return launcher.Report(result);
    }
}
