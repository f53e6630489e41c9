using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Notices a change of the team's Ansible inventory without a new export. The plan reads only the export, but a
/// deployment exports the hosts again. This asks only Git, and never runs Ansible.
/// </summary>
/// <param name="Files">The changed files, for a sentence.</param>
/// <param name="Command">A line for a shell that exports the hosts.</param>
/// <param name="Span">The position of <c>deploy.ansible_inventory</c>.</param>
internal sealed record StaleExport(string Files, string Command, SourceSpan Span)
{
    /// <summary>Looks only at what a change has done to Ansible's files.</summary>
    /// <param name="output">The directory of the bundles.</param>
    /// <returns>Null if the export is up to date, or if there is none.</returns>
    public static StaleExport? Find(InventoryChange change, GitRevision git, string output)
    {
        if (change is not { Old: not null, New: CompiledInventory next })
            return null;
        var path = change.InventoryPath;
        var changed = AnsibleSources.Find(next, output, git.Session)?.ListUnexported(git.CommitOf(path));
        return Create(changed ?? [], next, path, output);
    }

    /// <summary>
    /// For a run without a base, which compares with the commit of the last export. If Git can't do that, it says so.
    /// </summary>
    /// <returns>Null unless the export is known to be older than Ansible's files.</returns>
    public static StaleExport? FindAlone(CompiledInventory inventory, string path, string output, CliContext context)
    {
        if (AnsibleSources.Find(inventory, output, context.Git) is not { } sources)
            return null;
        if (AskGit() is { } changed)
            return Create(changed, inventory, path, output);
        context.Note(
            SafeText.Sanitize(
                $"The hosts are those of the last export. If {inventory.Topology.Deploy.Ansible} has changed since, "
                    + $"run: {FormatCommand(path, output)}"
            )
        );
        return null;

        List<string>? AskGit()
        {
            try
            {
                return sources.ListUnexported();
            }
            catch (InputException)
            {
                // `build` also works on a machine without Git.
                return null;
            }
        }
    }

    /// <summary>For <c>check</c>, which fails as it does for an outdated bundle.</summary>
    public GateProblem ToProblem() =>
        new(GateRule.ExportOutdated, $"The hosts weren't exported again after the change of {Files}.", "Run:")
        {
            Command = Command,
        };

    /// <summary>For the plan, which can't know what the new export would change.</summary>
    public UncheckedChange ToUncheckedChange() =>
        new(
            Files,
            "The Ansible inventory has changed since its last export, and the plan reads only the export. Run "
                + $"`{Command}`, and commit the result.",
            Span
        )
        {
            Task = $"Export the hosts again after the change of {Files}",
        };

    private static StaleExport? Create(List<string> changed, CompiledInventory inventory, string path, string output)
    {
        if (changed.Count == 0)
            return null;
        var files = SafeText.Sanitize(HostNames.Short(changed.Select(file => file.Truncate(200)), maxNames: 3));
        return new StaleExport(files, FormatCommand(path, output), inventory.Topology.Deploy.Ansible!.Span);
    }

    private static string FormatCommand(string path, string output)
    {
        string[] options = output == CommandOptions.DefaultOutput ? [] : ["-o", output];
        return Shell.Line(["consulgen", "prepare", path, "--no-secrets", .. options]);
    }
}
