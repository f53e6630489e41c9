using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen import consul.d -o imported.yml")]
[CommandGroup("Start")]
[Verb("import", HelpText = "Create an inventory from existing Consul configuration.")]
internal sealed class ImportOptions : CommandOptions
{
    [Value(
        0,
        MetaName = "PATH",
        Required = true,
        HelpText = "Configuration files of agents, or directories with them, such as one per host."
    )]
    public IEnumerable<string> Paths { get; set; } = [];

    [Option(
        'o',
        "output",
        MetaValue = "FILE",
        HelpText = "Write the inventory to this file instead of standard output."
    )]
    public string? Output { get; set; }

    [Option("force", HelpText = "Overwrite FILE if it exists.")]
    public bool Force { get; set; }

    [Option("verify", HelpText = "Compare the files with FILE, or with the imported inventory if FILE doesn't exist.")]
    public bool Verify { get; set; }
}

internal static class ImportCommand
{
    /// <returns>1 if a file can't be read, or if <c>--verify</c> finds a difference or is incomplete.</returns>
    public static int Run(ImportOptions options, CliContext context)
    {
        var input = ImportInput.From(options.Paths);
        var import = ImportResult.FromFiles(input.Files);
        if (import.Hosts == 0)
        {
            WriteNotes(import, input, context);
            if (!import.Notes.Any(n => n.Finding.Rule == ImportRules.DevAgent))
                context.Error.WriteLine($"consulgen: Found no agent to import in {string.Join(", ", options.Paths)}");
            return ExitCode.Usage;
        }

        if (options.Verify && !options.Force && options.Output is { } edited && File.Exists(edited))
            return Verify(import, input, FindingReport.Compile(edited, context), context);
        if (options.Output is { } file)
            Write(file, import.Inventory, options.Force);
        else if (!options.Verify)
            context.Out.Write(import.Inventory);
        context.Out.Flush();
        if (!options.Quiet)
        {
            WriteNotes(import, input, context);
            context.Error.WriteLine(
                $"Imported {Quantity.Format(import.Hosts, "host")}. {Summary(import.Count)}"
                    + (options.Output is null ? "" : $" Next, run: consulgen lint {options.Output}")
            );
        }

        if (options.Verify)
            return Verify(
                import,
                input,
                Compilation.Run([new SourceText(options.Output ?? "imported.yml", import.Inventory)], "imported"),
                context
            );
        return input.Unread.Count > 0 || import.Notes.Any(n => n.Finding.Severity == Severity.Error)
            ? ExitCode.GateFails
            : ExitCode.Ok;
    }

    private static string Summary(ImportCount count) =>
        count.Settings == 0
            ? "The files contain no settings of agents."
            : $"{Quantity.Format(count.Settings, "setting")} in {Quantity.Format(count.Files, "file")}: "
                + $"{count.Settings - count.ToCheck} imported, {count.ToCheck} to check.";

    private static int Verify(ImportResult import, ImportInput input, Compilation compilation, CliContext context)
    {
        if (compilation.Topology is not { } topology)
        {
            new TextFormat(color: false).Write([compilation], context.Out);
            return ExitCode.Usage;
        }

        var text = new ValueText(compilation);
        var verification = ImportVerification.Run(import, topology);
        var differences = verification.Differences;
        List<string> gaps = [.. input.Unread, .. verification.Gaps];
        if (compilation.Findings.Count(f => f.Rule == TodoComments.Rule) is > 0 and var todos)
            gaps.Insert(0, $"The inventory has {Quantity.Format(todos, "open to-do")}.");
        if (gaps.Count > 0)
            context.Error.WriteLine("consulgen: The comparison is incomplete.");
        foreach (var gap in gaps)
            context.Error.WriteLine("  " + SafeText.Sanitize(gap));
        foreach (var difference in differences)
        {
            var hosts = $"{HostNames.Short(difference.Hosts)} in {difference.Datacenter}";
            context.Out.WriteLine(
                text.Format(
                    difference.Key.Length > 0
                        ? $"{hosts}: {difference.Key} is {Format(difference.Before, text)} in the files, but "
                            + $"{Format(difference.After, text)} in the inventory"
                        : $"{hosts}: only {(difference.After is null ? "the files have" : "the inventory has")} this "
                            + $"{difference.After ?? difference.Before}"
                )
            );
        }

        return differences.IsEmpty && gaps.Count == 0 ? ExitCode.Ok : ExitCode.GateFails;
    }

    private static string Format(Value? value, ValueText text) => value is null ? "not set" : text.Format(value);

    private static void WriteNotes(ImportResult import, ImportInput input, CliContext context)
    {
        foreach (var reason in input.Unread)
            context.Error.WriteLine("consulgen: " + SafeText.Sanitize(reason));
        foreach (var note in import.Notes)
        {
            // The line itself isn't printed, because it can contain a secret.
            context.Error.WriteLine(
                SafeText.Sanitize(
                    $"{note.Position}{FindingText.Describe(note.Finding.Severity)} {note.Finding.Rule}: "
                        + note.Finding.Message
                )
            );
            if (note.Finding.Severity > Severity.Info && !note.OtherFiles.IsEmpty)
                context.Error.WriteLine("  also in: " + SafeText.Sanitize(string.Join(", ", note.OtherFiles)));
            if (note.Finding.Help is { } help)
                context.Error.WriteLine("  help: " + SafeText.Sanitize(help));
        }
    }

    private static void Write(string path, string text, bool force)
    {
        if (force && File.Exists(path))
        {
            LinkPolicy.CheckToWrite(path);
            FileContent.Replace(path, text);
            return;
        }

        LinkPolicy.Check(Path.GetDirectoryName(path) is { Length: > 0 } directory ? directory : ".");
        try
        {
            using var file = new FileStream(path, FileMode.CreateNew);
            file.Write(Encoding.UTF8.GetBytes(text));
        }
        catch (IOException) when (Path.Exists(path))
        {
            throw new InputException(
                $"{path} already exists. Use --force to overwrite it, or --verify to compare it with " + "the files."
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"Can't write {path}: {e.Message}");
        }
    }
}
