using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>A compiled inventory, with its path as the user has written it.</summary>
internal sealed record LoadedInventory(string Path, Compilation Inventory)
{
    /// <summary>The name of its bundle. Null if it can't be read.</summary>
    public string? Name => (Inventory as CompiledInventory)?.Topology.Name;

    /// <inheritdoc cref="CompiledInventory.IsIncomplete"/>
    public bool IsIncomplete => Inventory is CompiledInventory { IsIncomplete: true };
}

/// <summary>
/// Compiles the inventories of a command line, each one once. It replaces an incomplete base by the inventories that
/// extend it, because a pattern such as <c>inventories/*.yml</c> also matches bases.
/// </summary>
/// <param name="paths">All inventories of the command line.</param>
internal sealed class InventoryLoader(IEnumerable<string> paths, Profile profile, CliContext context)
{
    private readonly Dictionary<string, Compilation> _compiled = [];

    /// <summary>The directory of the bundles. Null for a command that neither writes nor checks them.</summary>
    public string? Output { get; init; }

    /// <inheritdoc cref="CompileOptions.DefersFileChecks"/>
    public bool DefersFileChecks { get; init; }

    /// <summary>Refuses inventories that would overwrite each other's bundle.</summary>
    /// <exception cref="InputException">Two of them have the same name.</exception>
    public static void RequireDistinctNames(IEnumerable<LoadedInventory> inventories)
    {
        foreach (var paths in inventories.GroupBy(loaded => loaded.Name, loaded => loaded.Path))
        {
            if (paths.Key is not null && paths.Count() > 1)
                throw new InputException(
                    $"{string.Join(" and ", paths)} would write the same bundle, {paths.Key}. Give each its own `name`."
                );
        }
    }

    /// <exception cref="InputException">An inventory can't be read.</exception>
    public List<LoadedInventory> LoadAll() =>
        [.. paths.SelectMany(path => Load(path)).DistinctBy(loaded => LinkPolicy.NameOf(loaded.Path))];

    /// <summary>Returns the inventory, or those that extend it if it is an incomplete base.</summary>
    /// <param name="watch">Gets the inventory's files before they are compiled, and can wrap their reader.</param>
    /// <exception cref="InputException">It can't be read.</exception>
    public List<LoadedInventory> Load(string path, Func<InventoryFiles, InventoryFiles>? watch = null)
    {
        var input = InventoryInput.Read(path, context);
        var own = Compile(path, watch is null || _compiled.ContainsKey(path) ? input : watch(input));
        if (!own.IsIncomplete || !File.Exists(path))
            return [own];
        var children = ListCandidates(path).SelectMany(candidate => CompileIfExtending(candidate, path)).ToList();
        // Leave out a child that is itself only an incomplete base of another child.
        var found = children.FindAll(child =>
            !child.IsIncomplete || !children.Exists(other => Extends(other, child.Path))
        );
        if (found.Count == 0)
            return [own];
        context.Note($"{path} is only a base. It stands for {string.Join(", ", found.Select(f => f.Path))}.");
        return found;
    }

    private static bool Extends(LoadedInventory child, string path) =>
        child.Inventory.Bases.Any(file => LinkPolicy.NameOf(file.Location) == LinkPolicy.NameOf(path));

    private LoadedInventory Compile(string path, InventoryFiles input)
    {
        var origins = Output is null ? null : new SecretOrigins(context.Git, Output);
        var options = new CompileOptions { Profile = profile, SecretOrigins = origins };
        options = options with { DefersFileChecks = DefersFileChecks };
        return new(path, _compiled.GetOrAdd(path, _ => InventoryCompiler.Compile(input, options)));
    }

    /// <summary>The inventories that can extend a base: those of the command line, and the files beside it.</summary>
    private IEnumerable<string> ListCandidates(string path)
    {
        var siblings = Directory
            .EnumerateFiles(InventoryInput.DirectoryOf(path), "*", new EnumerationOptions())
            .Where(InventoryInput.IsPartOfDirectory)
            .Select(file => LocalPath.Join(Path.GetDirectoryName(path), Path.GetFileName(file)))
            .Order(StringComparer.Ordinal);
        // Leave out pipes, because a pipe can be read only once.
        var named = paths.Where(other => Directory.Exists(other) || (File.Exists(other) && InputFile.IsFile(other)));
        return named.Concat(siblings).DistinctBy(LinkPolicy.NameOf);
    }

    /// <summary>A file that can't be parsed or decoded counts as a child if it has the name of the base.</summary>
    private IEnumerable<LoadedInventory> CompileIfExtending(string candidate, string basePath)
    {
        try
        {
            var input = InventoryInput.Read(candidate, context);
            if (!input.Sources.Any(s => s.Text.Contains("extends", StringComparison.Ordinal)))
                return [];
            var child = Compile(candidate, input);
            var mayExtend = child.Inventory is UnreadableInput && input.Sources.Any(source => NamesBase(source.Text));
            return mayExtend || Extends(child, basePath) ? [child] : [];
        }
        catch (InputException) when (!IsSmallFile(candidate) || !NamesBase(File.ReadAllText(candidate)))
        {
            return [];
        }

        bool NamesBase(string text) => text.Contains(Path.GetFileName(basePath), StringComparison.Ordinal);

        static bool IsSmallFile(string path) =>
            DiskEntry.Read(path) is { Kind: EntryKind.File, Length: > 0 and <= Limits.Bytes };
    }
}
