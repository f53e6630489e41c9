namespace ConsulGen.Tests.Docs;

/// <summary>Tables in <c>docs</c> are generated from the catalogs.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class TableTests
{
    [Fact]
    public void lists_the_rules()
    {
        var rows = RuleCatalog.All.Values.Select(r =>
            $"| [{r.Name}](../{RulePage.Paths[r.Name]}) | {FindingText.Describe(r.Severity)} | {r.Title} |\n"
        );
        DocPage.CheckPart(
            "docs/rules.md",
            "rules",
            "| rule | severity | |\n| --- | --- | --- |\n" + string.Concat(rows)
        );
    }

    [Fact]
    public void lists_the_risks()
    {
        var rows = RiskCatalog.Rules.Select(r =>
            $"| [{r.Name}](../{RiskPage.Paths[r.Name]}) | {FindingText.Describe(r.Severity)} | {r.Title} |\n"
        );
        DocPage.CheckPart(
            "docs/risks.md",
            "risks",
            "| risk | severity | |\n| --- | --- | --- |\n" + string.Concat(rows)
        );
    }

    [Fact]
    public void lists_the_checks()
    {
        var pages = Directory
            .GetFiles(Repository.PathOf("src/ConsulGen.Audit/Checks"), "*.md", SearchOption.AllDirectories)
            .ToDictionary(
                file => Path.GetFileNameWithoutExtension(file),
                file => Path.GetRelativePath(Repository.Root, file).Replace('\\', '/')
            );
        var rows = CheckCatalog.All.Select(c =>
            $"| [{c.Name}](../{pages.GetValueOrDefault(c.Name) ?? RulePage.Paths[c.Name]}) | "
            + $"{FindingText.Describe(c.Severity)} | {c.Title} |\n"
        );
        const string head = "| check | severity | |\n| --- | --- | --- |\n";
        DocPage.CheckPart("docs/checks.md", "checks", head + string.Concat(rows));
    }

    [Fact]
    public void lists_what_the_profiles_change()
    {
        var rows = ProfileCatalog
            .Rows.Select(r =>
                (
                    r.Rule,
                    Cells: $"{Cell(r.Dev)} | {FindingText.Describe(RuleCatalog.All[r.Rule].Severity)} | "
                        + Cell(r.Production)
                )
            )
            .Concat(
                RuleCatalog
                    .All.Values.Where(r => r.IsForProduction)
                    .Select(r => (Rule: r.Name, Cells: $"off | off | {FindingText.Describe(r.Severity)}"))
            )
            .OrderBy(r => r.Rule, StringComparer.Ordinal)
            .Select(r => $"| {r.Rule} | {r.Cells} |\n");
        DocPage.CheckPart(
            "docs/rules.md",
            "profiles",
            "| rule | dev | default | production |\n| --- | --- | --- | --- |\n" + string.Concat(rows)
        );

        static string Cell(Severity? severity) => severity is { } other ? FindingText.Describe(other) : "";
    }

    [Fact]
    public void lists_the_known_bugs_of_releases()
    {
        var rows = KnownIssue.All.Select(f =>
            $"| {f.Since} | {f.FixedIn?.ToString() ?? "none yet"} | {f.Condition} | {f.Consequence} | "
            + $"{f.Workaround ?? ""} "
            + $"| {f.Source} |\n"
        );
        const string head =
            "| since | fixed in | affects | what happens | workaround | source |\n| --- | --- | --- | --- | --- | --- "
            + "|\n";
        DocPage.CheckPart("docs/known-bad-releases.md", "faults", head + string.Concat(rows));
    }

    [Fact]
    public void lists_the_support_of_releases()
    {
        var rows = ReleaseLine.All.Reverse().Select(l =>
            $"| {l} | {l.LastRelease(null)}{(l.IsSupported(isEnterprise: false) ? ", maintained" : "")} | {l.License} "
            + $"| {l.LastRelease("ent")}{(l.IsLts ? ", LTS" : "")} "
            + $"| {l.EnterpriseEnd?.ToString("O", CultureInfo.InvariantCulture) ?? "ended"} | {l.Source} |\n"
        );
        var head = FormattableString.Invariant($"As of {ReleaseLine.CheckedOn:O}:\n\n")
            + "| release | community edition | license | Enterprise | Enterprise support ends | source |\n"
            + "| --- | --- | --- | --- | --- | --- |\n";
        DocPage.CheckPart("docs/upgrade.md", "support", head + string.Concat(rows));
    }

    [Fact]
    public void lists_the_defaults_that_changed()
    {
        var rows = DefaultChanges.All.Select(d =>
            $"| `{d.Key}` | {d.First} | {string.Join("; ", d.Later.Select(l => $"{l.Value} from {l.Since}"))} | "
            + $"{d.Consequence} | {d.Help} | {d.Source} |\n"
        );
        const string head =
            "| key | old default | new default | effect | what to do | source |\n| --- | --- | --- | --- | --- | --- "
            + "|\n";
        DocPage.CheckPart("docs/changed-defaults.md", "defaults", head + string.Concat(rows));
    }

    [Fact]
    public void lists_the_keys_of_an_inventory() =>
        DocPage.CheckPart("docs/reference.md", "reference", InventoryReference.Text());

    [Fact]
    public void leaves_no_mapping_out() => Assert.Empty(InventoryReference.LeftOut());
}
