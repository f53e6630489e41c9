namespace ConsulGen.Plan;

/// <summary>The files of a change on the operator's machine, for the commands of a plan.</summary>
/// <param name="Name">The name of the new bundle.</param>
public sealed record ChangePaths(InventoryPaths Old, InventoryPaths New, string Name)
{
    public static ChangePaths Default { get; } =
        new(
            InventoryPaths.Create([], null, "old", "rollback"),
            InventoryPaths.Create([], null, "new", "output"),
            "new"
        );

    /// <summary>The directory that the bundle's README suggests, as a word of a shell.</summary>
    public string Secrets => $"~/{Shell.Word(Name + "-secrets")}";

    /// <summary>The command that runs the new bundle's playbook.</summary>
    /// <param name="options">Each with a space before it.</param>
    public string Playbook(bool withSecrets, string options = "") =>
        $"(cd {New.Bundle} && ansible-playbook deploy/site.yml"
        + (withSecrets ? $" -e secrets=\"$HOME/{Name}-secrets\"" : "")
        + $"{options})";
}

/// <summary>An inventory and its bundle, as words of a shell.</summary>
/// <param name="Build">The command that writes the bundle.</param>
/// <param name="IsSaved">False if the inventory came from standard input, so that its file doesn't exist yet.</param>
public sealed record InventoryPaths(string Inventory, string Bundle, string Build, bool IsSaved)
{
    private const string DefaultOutput = "output";

    /// <param name="files">The inventory's files. Several are in the same directory.</param>
    /// <param name="name">Null if the inventory sets none.</param>
    /// <param name="side">The name of the file to create, if there is none.</param>
    /// <param name="output">The directory for bundles.</param>
    public static InventoryPaths Create(ImmutableArray<string> files, string? name, string side, string output)
    {
        var isSaved = files is not ([] or ["<stdin>"]);
        var path =
            !isSaved ? side + ".yml"
            : files is [var file] ? file
            : Path.GetDirectoryName(files[0]) is { Length: > 0 } directory ? directory
            : ".";
        name ??= files.Length > 1 ? Path.GetFileName(Path.GetFullPath(path)) : Path.GetFileNameWithoutExtension(path);
        return new InventoryPaths(
            Shell.Word(path),
            Shell.Word($"{output}/{name}"),
            $"consulgen build {Shell.Word(path)}{(output == DefaultOutput ? "" : $" -o {output}")}",
            isSaved
        );
    }
}
