namespace ConsulGen.Cli;

/// <summary>A directory that <c>lint</c> gets, with agents' own files instead of an inventory.</summary>
internal static class AgentFilesInput
{
    /// <summary>False for an inventory and for a bundle.</summary>
    public static bool IsAgentDirectory(string path, CliContext context) =>
        Directory.Exists(path)
        && !File.Exists(Path.Join(path, Manifest.FileName))
        && !Directory
            .EnumerateFiles(path, "*", new EnumerationOptions())
            .Where(file => context.CustomFile is not { } own || LinkPolicy.NameOf(file) != LinkPolicy.NameOf(own))
            .Any(InventoryInput.IsPartOfDirectory);

    /// <exception cref="InputException">A file can't be read, or the directory has no agent.</exception>
    public static Compilation Lint(string path, LintOptions options, CliContext context)
    {
        var release = ConsulVersion.Parse(options.ConsulVersion ?? "");
        if (release is null && options.ConsulVersion is not null)
            throw new InputException($"--consul-version needs three numbers, such as {ConsulVersion.Recommended}.");
        var input = ImportInput.From([path]);
        foreach (var file in input.Files)
            context.BeforeRead(file.Path);
        if (input.Unread is [var reason, ..])
            throw new InputException(reason);
        var import = ImportResult.FromFiles(input.Files);
        var compilation = AgentLinter.Run(import, release, options.Profile)
            ?? throw new InputException($"{path} has no *.yml or *.yaml files, and no files of agents.");
        if (options.Fix)
            throw new InputException($"--fix changes only inventories, and {path} has agents' files.");
        foreach (var note in import.Notes.Where(n => n.Finding is { Rule: ImportRules.Todo, Span.Exists: true }))
            context.Note($"{note.Position}This check can be incomplete. {note.Finding.Message}");
        if (release is null && import.Agents.Any(host => host.Consul["version"] is null))
            context.Note("The files don't show the release of Consul. To name yours, add --consul-version.");
        return compilation;
    }
}
