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
    /// <param name="output">The directory of the bundles.</param>
    /// <returns>Null if the export is up to date, or if there is none.</returns>
    public static StaleExport? Find(InventoryChange change, GitRevision git, string output)
    {
        if (change is not { Old: not null, New: CompiledInventory next })
            return null;
        if (next.Topology.Deploy.Ansible is not { } setting)
            return null;
        var inventory = change.InventoryPath;
        var changed = AnsibleSources.Find(next, output, git.Session)?.ListUnexported(git.CommitOf(inventory)) ?? [];
        if (changed.Count == 0)
            return null;
        List<string> command = ["consulgen", "prepare", inventory, "--no-secrets"];
        if (output != CommandOptions.DefaultOutput)
            command.AddRange("-o", output);
        var files = SafeText.Sanitize(HostNames.Short(changed.Select(file => file.Truncate(200)), maxNames: 3));
        return new StaleExport(files, Shell.Line(command), setting.Span);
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
}
