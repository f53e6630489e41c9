using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

/// <summary>
/// Notices a change of the team's Ansible inventory without a new export. The plan reads only the export, but a
/// deployment exports the hosts again. This asks only Git, and never runs Ansible.
/// </summary>
internal static class StaleExports
{
    private static readonly string[] VariableDirectories = ["group_vars", "host_vars"];

    /// <param name="output">The directory of the bundles.</param>
    public static IEnumerable<UncheckedChange> Find(InventoryChange change, GitRevision git, string output)
    {
        if (change is not { Old: not null, New: { Topology.Deploy.AnsibleInventory: { } setting } next })
            yield break;
        var inventory = change.InventoryPath;
        if (next.AnsibleExports.IsEmpty)
            yield break;

        // An Ansible inventory that is a directory can also have our own files.
        var ownFiles = next.Files.Concat(next.Sources).Select(file => Path.GetFullPath(file.Location)).ToHashSet();
        var paths = ListAnsiblePaths(UserPath.Resolve(setting)!).ToList();
        var changed = ListChangedAfterExport(paths, next.AnsibleExports, git, inventory);
        changed.RemoveAll(file => ownFiles.Contains(Path.GetFullPath(file)));
        changed.RemoveAll(file => LinkPolicy.IsBelow(Path.GetFullPath(file), Path.GetFullPath(output)));
        if (changed.Count == 0)
            yield break;

        List<string> command = ["consulgen", "prepare", inventory, "--no-secrets"];
        if (output != CommandOptions.DefaultOutput)
            command.AddRange("-o", output);
        var files = SafeText.Sanitize(HostNames.Short(changed.Select(file => file.Truncate(200)), maxNames: 3));
        yield return new UncheckedChange(
            files,
            "The Ansible inventory has changed since its last export, and the plan reads only the export. Run "
                + $"`{Shell.Line(command)}`, and commit the result. If no file changes, Consul isn't affected.",
            setting.Span
        )
        {
            Task = $"Export the hosts again after the change of {files}",
        };
    }

    /// <summary>A branch can export its hosts in one commit, and change them again in a later one.</summary>
    private static List<string> ListChangedAfterExport(
        List<string> paths,
        IEnumerable<string> exports,
        GitRevision git,
        string inventory
    )
    {
        var changed = git.ListChangedOrNewFiles(paths, inventory);
        if (changed.Count == 0 || git.ListChangedOrNewFiles(exports, inventory) is not [_, ..] newExports)
            return changed;
        var lastExport = git.FindLastCommit(newExports, inventory);
        // An export that isn't committed yet is the newest change.
        if (lastExport is null || lastExport.ListChangedOrNewFiles(newExports, inventory).Count > 0)
            return [];
        return [.. changed.Intersect(lastExport.ListChangedOrNewFiles(paths, inventory))];
    }

    /// <summary>The inventory, the variables that Ansible reads beside it, and the targets of their links.</summary>
    private static IEnumerable<string> ListAnsiblePaths(string inventory)
    {
        var directory = Directory.Exists(inventory) ? inventory : InventoryInput.DirectoryOf(inventory);
        foreach (var path in VariableDirectories.Select(name => LocalPath.Join(directory, name)).Prepend(inventory))
        {
            yield return path;
            if (new FileInfo(path).LinkTarget is { } target)
                yield return Path.GetFullPath(target, Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
    }
}
