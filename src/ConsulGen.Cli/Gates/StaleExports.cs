using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Notices a change of the team's Ansible inventory without a new export. The plan reads only the export, but a
/// deployment exports the hosts again. This asks only Git, and never runs Ansible.
/// </summary>
internal static class StaleExports
{
    /// <param name="output">The directory of the bundles.</param>
    public static IEnumerable<UncheckedChange> Find(InventoryChange change, GitRevision git, string output)
    {
        if (change is not { Old: not null, New: CompiledInventory next })
            yield break;
        if (next.Topology.Deploy.AnsibleInventory is not { } setting)
            yield break;
        var inventory = change.InventoryPath;
        var changed = AnsibleSources.Find(next, output, git.Session)?.ListUnexported(git.CommitOf(inventory)) ?? [];
        if (changed.Count == 0)
            yield break;

        List<string> command = ["consulgen", "prepare", inventory, "--no-secrets"];
        if (output != CommandOptions.DefaultOutput)
            command.AddRange("-o", output);
        var files = SafeText.Sanitize(HostNames.Short(changed.Select(file => file.Truncate(200)), maxNames: 3));
        yield return new UncheckedChange(
            files,
            "The Ansible inventory has changed since its last export, and the plan reads only the export. Run "
                + $"`{Shell.Line(command)}`, and commit the result.",
            setting.Span
        )
        {
            Task = $"Export the hosts again after the change of {files}",
        };
    }
}
