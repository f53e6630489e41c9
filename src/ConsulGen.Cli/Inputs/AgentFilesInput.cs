namespace ConsulGen.Cli;

/// <summary>Agents' own files, which <c>lint</c> gets instead of an inventory: a directory, or one file.</summary>
internal static class AgentFilesInput
{
    /// <summary>False for an inventory and for a bundle.</summary>
    /// <exception cref="InputException">A JSON file can't be read.</exception>
    public static bool Matches(string path, CliContext context) =>
        !File.Exists(path)
            ? IsAgentDirectory(path, context)
            : Path.GetExtension(path) switch
            {
                ".hcl" => true,
                ".json" => OtherFileFormat.IsAgentConfig(InventoryInput.From(path, context).Sources[0]),
                _ => false,
            };

    private static bool IsAgentDirectory(string path, CliContext context) =>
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
        if (input.Unread is [var reason, ..])
            throw new InputException(reason);
        var import = ImportResult.FromFiles(input.Files);
        var compilation = AgentLinter.Run(import, release, options.Profile)
            ?? throw new InputException(
                File.Exists(path)
                    ? $"{path} doesn't configure an agent by itself. Name its directory."
                    : $"{path} has no *.yml or *.yaml files, and no files of agents."
            );
        if (options.Fix)
            throw new InputException($"--fix changes only inventories, and {path} has agents' files.");
        foreach (var note in import.Notes.Where(n => n.Finding is { Rule: ImportRules.Todo, Span.Exists: true }))
            context.Note($"{note.Position}This check can be incomplete. {note.Finding.Message}");
        foreach (var note in import.Notes.Where(n => n.Finding.Rule == ImportRules.SeveralAgents))
            context.Note($"{note.Position}{note.Finding.Message} {note.Finding.Help}");
        if (release is null && import.Agents.Any(host => host.Consul["version"] is null))
            context.Note("The files don't show the release of Consul. To name yours, add --consul-version.");
        return compilation;
    }
}
