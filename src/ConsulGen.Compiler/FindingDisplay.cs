using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Compiler;

/// <summary>Makes findings fit for a report.</summary>
internal static class FindingDisplay
{
    /// <summary>Hides secrets, and removes the findings and fixes that don't apply to their file.</summary>
    public static IEnumerable<Finding> Prepare(IEnumerable<Finding> findings, CompiledInventory inventory)
    {
        var secrets = inventory.Secrets!;
        foreach (var finding in findings)
        {
            // Other inventories can use a definition of a base, so it isn't reported as unused.
            var isInBase = inventory.Bases.Contains(finding.Span.Source!);
            if (isInBase && inventory.LintSettings.Rules[finding.Rule].ReportsUnused)
                continue;
            yield return HideSecrets(finding, secrets).Change(one => CanFix(one) ? one : one with { Fix = null });
        }

        // Never fix a list of hosts: its text is masked, and another program writes it.
        bool CanFix(Finding finding) =>
            finding.Fix is { } fix
            && inventory.YamlFiles.Contains(fix.Span.Source!)
            && (finding.Rule == PastedCharacters.Rule || CanReplace(fix));

        bool CanReplace(Fix fix) => !inventory.IsInAnchor(fix.Span) && !secrets.MayContainSecret(fix.Span, fix.Text);
    }

    public static Finding HideSecrets(Finding finding, SecretFinder secrets) =>
        finding.Change(one => one with
        {
            Message = secrets.Hide(one.Message),
            Help = one.Help is null ? null : secrets.Hide(one.Help),
        });
}
