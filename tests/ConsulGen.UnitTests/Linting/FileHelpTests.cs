namespace ConsulGen.Tests.Linting;

/// <summary>Someone who lints agents' own files has no inventory, so no help can rely on one.</summary>
public sealed partial class FileHelpTests
{
    [Fact]
    public void the_files_of_each_bad_example_get_helps_that_need_no_inventory()
    {
        var pages = RuleCatalog.All.Keys.Select(RulePage.Of).Where(page => !page.IsAboutAgentFiles);
        var findings = pages.SelectMany(page => LintFiles(page.Compile(page.Bad))).ToList();

        Assert.InRange(findings.DistinctBy(finding => finding.Rule).Count(), 100, int.MaxValue);
        var wrong = findings.Where(finding => InventoryTerm().IsMatch(finding.Help ?? ""));
        Assert.All(wrong.DistinctBy(finding => finding.Help), f => Assert.Fail($"{f.Rule}: {f.Help}"));
    }

    /// <summary>Writes the files in spite of errors, as a person would.</summary>
    private static ImmutableArray<Finding> LintFiles(Compilation inventory)
    {
        // After a reader's error, the topology has substitutes that no file can hold.
        if (inventory.Findings.Any(finding => RuleCatalog.All[finding.Rule] is not LintRule))
            return [];
        var import = ImportResult.FromFiles([.. TryWriteFiles(inventory)]);
        return AgentLinter.Run(import, Profile.Production)?.Findings ?? [];
    }

    /// <summary>Empty if the mistake leaves no bundle, as with two hosts of one name.</summary>
    private static List<SourceText> TryWriteFiles(Compilation inventory)
    {
        try
        {
            return
            [
                .. from file in (inventory with { Findings = [] }).Build()?.Files ?? []
                where file.Path.StartsWith("hosts/", StringComparison.Ordinal)
                select new SourceText(file.Path, file.Text),
            ];
        }
        catch (SystemException) when (inventory.HasErrors)
        {
            return [];
        }
    }

    [GeneratedRegex(
        @"ConsulGen|consulgen (?!explain|audit)|inventory|install\.sh|\$\{|`((servers|clients)\.)?agent[.`]"
            + @"|`(secrets|firewall|lint\.|consul\.(version|binary)|federation|port_offset|systemd|tls\.clients)"
    )]
    private static partial Regex InventoryTerm();
}
