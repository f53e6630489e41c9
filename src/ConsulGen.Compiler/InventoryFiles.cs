using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Compiler;

/// <summary>The text of an inventory, and a way to read the files that it names.</summary>
/// <param name="Sources">Its file, or the YAML files of its directory in the order of their names. Not empty.</param>
/// <param name="DefaultName">The bundle's name if the inventory has no <c>name</c>.</param>
/// <param name="Reader">Reads bases, lists of hosts, templates and policies. Without it, they are skipped.</param>
public sealed record InventoryFiles(IReadOnlyList<SourceText> Sources, string DefaultName, FileReader? Reader = null)
{
    /// <summary>
    /// The JSON files of its directory, and the YAML files of subdirectories. Each gets a finding if the inventory
    /// doesn't name it.
    /// </summary>
    public IReadOnlyList<SourceText> UnmergedFiles { get; init; } = [];

    /// <summary>The directories <c>group_vars</c> and <c>host_vars</c> in its directory, without a text.</summary>
    public IReadOnlyList<SourceText> AnsibleDirectories { get; init; } = [];

    /// <summary>The name of the directory that contains the inventory. Null if it isn't on a disk.</summary>
    public string? ParentName { get; init; }

    /// <summary>An inventory of one file, whose name without the extension is the default name.</summary>
    public static InventoryFiles FromText(string path, string yaml) =>
        new([new SourceText(path, yaml)], Path.GetFileNameWithoutExtension(path));

    /// <inheritdoc cref="Inventory.Path"/>
    internal string InventoryPath
    {
        get
        {
            var path = Sources[0].Location;
            var isFile = Sources.Count == 1 && Path.GetFileNameWithoutExtension(path) == DefaultName;
            if (ParentName == Inventory.UsualDirectory)
                return $"{ParentName}/{(isFile ? Path.GetFileName(path) : DefaultName)}";
            if (isFile)
                return Path.GetFileName(path);
            var isStandardInput = !Path.HasExtension(path);
            return isStandardInput ? "inventory.yml" : ".";
        }
    }

    /// <summary>The same inventory, with another text for some of its files.</summary>
    internal InventoryFiles Replace(List<SourceText> changed)
    {
        return new InventoryFiles([.. Sources.Select(Current)], DefaultName, Reader is null ? null : Read);

        SourceText Current(SourceText file) => changed.Find(file.IsSameFile) ?? file;

        FileResult Read(string path, string? directory)
        {
            var result = Reader(path, directory);
            return result.Text is null ? result : new FileResult(Current(result.Text));
        }
    }
}
