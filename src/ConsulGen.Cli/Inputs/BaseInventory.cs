namespace ConsulGen.Cli;

/// <summary>
/// Replaces an incomplete base by the inventories that extend it, because a pattern such as <c>inventories/*.yml</c>
/// also matches bases.
/// </summary>
internal static class BaseInventory
{
    /// <summary>The inventory, or those that extend it if it is an incomplete base.</summary>
    /// <param name="own">The inventory at the path.</param>
    /// <param name="others">Inventories that can extend it, besides the files in its directory.</param>
    public static List<(string Path, Compilation Inventory)> Expand(
        string path,
        Compilation own,
        IEnumerable<string> others,
        CliContext context
    )
    {
        if (!own.IsIncomplete || !File.Exists(path))
            return [(path, own)];
        var directory = Path.GetDirectoryName(path);
        var siblings = Directory
            .EnumerateFiles(InventoryInput.DirectoryOf(path), "*", new EnumerationOptions())
            .Where(InventoryInput.IsPartOfDirectory)
            .Select(file => LocalPath.Join(directory, Path.GetFileName(file)))
            .Order(StringComparer.Ordinal);
        // A pipe can be read only once.
        var named = others.Where(other => Directory.Exists(other) || (File.Exists(other) && InputFile.IsFile(other)));
        var candidates = named.Concat(siblings).DistinctBy(LinkPolicy.NameOf);
        var children = candidates.SelectMany(Compile).Where(c => Extends(c.Inventory, path)).ToList();
        var found = children.FindAll(child =>
            !child.Inventory.IsIncomplete || !children.Exists(other => Extends(other.Inventory, child.Path))
        );
        if (found.Count == 0)
            return [(path, own)];
        context.Note($"{path} is only a base. It stands for {string.Join(", ", found.Select(f => f.Path))}.");
        return found;

        IEnumerable<(string Path, Compilation Inventory)> Compile(string candidate)
        {
            try
            {
                var input = InventoryInput.Read(candidate, context);
                var mayExtend = input.Sources.Any(s => s.Text.Contains("extends", StringComparison.Ordinal));
                return mayExtend ? [(candidate, InventoryCompiler.Compile(input, own.Options))] : [];
            }
            catch (InputException)
            {
                return [];
            }
        }
    }

    private static bool Extends(Compilation inventory, string path) =>
        inventory.Bases.Any(file => LinkPolicy.NameOf(file.Location) == LinkPolicy.NameOf(path));
}
