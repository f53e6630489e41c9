using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Cli;

/// <summary>Agents' own files, which <c>lint</c> gets instead of an inventory: a directory, or one file.</summary>
internal static class AgentFilesInput
{
    /// <summary>Whether the path has agents' files. False for an inventory and for a bundle.</summary>
    /// <exception cref="InputException">A JSON or YAML file can't be read.</exception>
    public static bool Matches(string path, CliContext context) =>
        !File.Exists(path)
            ? IsAgentDirectory(path, context)
            : Path.GetExtension(path) switch
            {
                ".hcl" => true,
                ".json" => OtherFileFormat.IsAgentConfig(InventoryInput.Read(path, context).Sources[0]),
                _ => false,
            };

    private static bool IsAgentDirectory(string path, CliContext context)
    {
        if (!Directory.Exists(path) || File.Exists(Path.Join(path, Manifest.FileName)))
            return false;
        var hasYaml = Directory
            .EnumerateFiles(path, "*", new EnumerationOptions())
            .Where(file => context.CustomFile is not { } own || LinkPolicy.NameOf(file) != LinkPolicy.NameOf(own))
            .Any(InventoryInput.IsPartOfDirectory);
        if (!hasYaml)
            return true;
        // A Compose file or a playbook is often beside the files of agents.
        return InventoryInput.Read(path, context).Sources.All(OtherFileFormat.Matches)
            && ImportInput.From([path]).Files.Any(file => Path.GetExtension(file.Path) is ".hcl" or ".json");
    }
}
