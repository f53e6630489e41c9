using ConsulGen.Core.Bundles;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Finds the directory of the bundles from the one in which a README's commands run.</summary>
internal static class BundleLocation
{
    /// <summary>Creates the bundle for a directory, or returns null if the inventory has errors.</summary>
    /// <inheritdoc cref="Find" path="/param"/>
    public static Bundle? Build(CompiledInventory compilation, string inventory, string output) =>
        compilation.Build(new DeployEmitter(), output: Find(compilation.Topology, inventory, output));

    /// <summary>Returns a value for <see cref="Topology.OutputPath"/>.</summary>
    /// <param name="inventory">The inventory's path, from the current directory.</param>
    /// <param name="output">The directory of the bundles, from the current directory.</param>
    /// <returns>Null if the bundles are outside of that directory. Their path then depends on the machine.</returns>
    public static string? Find(Topology topology, string inventory, string output)
    {
        var home = Directory.Exists(inventory) ? inventory : InventoryInput.DirectoryOf(inventory);
        if (topology.InventoryPath.Contains('/', StringComparison.Ordinal))
            home = Path.Join(Directory.Exists(inventory) ? Path.Join(home, "..") : home, "..");
        var path = LocalPath.GetRelativePath(home, output is "" ? "." : output).TrimEnd('/');
        var isOutside = path.Split('/')[0] == ".." || Path.IsPathRooted(path);
        return isOutside || path.Any(char.IsControl) ? null : path;
    }
}
