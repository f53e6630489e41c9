using ConsulGen.Cli.Commands;

namespace ConsulGen.Regenerate;

/// <summary>The tables in <c>docs</c> that come from the catalogs and from the schema.</summary>
internal sealed class DocTables(string root, string schema)
{
    /// <summary>Each table belongs between two comments with its mark.</summary>
    public IEnumerable<(string Page, string Mark, string Text)> List() =>
        [
            ("docs/reference/rules.md", "rules", ListRules("rule", RuleCatalog.All.Values, "Lint/Rules")),
            ("docs/reference/rules.md", "profiles", ListProfiles()),
            ("docs/reference/risks.md", "risks", ListRules("risk", RiskCatalog.Rules, "Plan/Risks")),
            ("docs/reference/checks.md", "checks", ListRules("check", CheckCatalog.All, "Audit/Checks", "Lint/Rules")),
            ("docs/reference/consul-versions.md", "faults", ListKnownIssues()),
            ("docs/reference/consul-versions.md", "support", ListSupport()),
            ("docs/reference/consul-versions.md", "defaults", ListChangedDefaults()),
            ("docs/reference/keys.md", "reference", InventoryReference.Text(schema)),
            ("docs/reference/commands.md", "commands", ListCommands()),
        ];

    /// <param name="directories">Where the rules' pages are. The first one with a page counts.</param>
    private string ListRules(string kind, IEnumerable<DocumentedRule> rules, params string[] directories)
    {
        var pages = directories
            .Select(directory => Path.Join(root, "src/ConsulGen." + directory))
            .SelectMany(directory => Directory.GetFiles(directory, "*.md", SearchOption.AllDirectories))
            .Select(file => Path.GetRelativePath(root, file).Replace('\\', '/'))
            .ToLookup(Path.GetFileNameWithoutExtension);
        var rows = rules.Select(rule =>
            $"| [{rule.Name}](../../{pages[rule.Name].First()}) | {DescribeSeverity(rule)} | {rule.Title} |"
        );
        return Format($"| {kind} | severity | |", rows);

        string DescribeSeverity(DocumentedRule rule) =>
            Describe(rule.Severity) + (rule is LintRule { IsForProduction: true } ? " [in production](#profiles)" : "");
    }

    private static string ListCommands()
    {
        var commands = AllCommands.Usage().Commands.Where(command => command.Group is not null).ToList();
        var rows = commands.Select(command => $"| [{command.Name}](#{command.Name}) | {command.Help} |");
        var sections = commands.Select(command => $"\n## {command.Name}\n\n```text\n{HelpPage.Write(command)}```\n");
        return Format("| command | purpose |", rows) + string.Concat(sections);
    }

    private static string ListProfiles()
    {
        var changed = ProfileCatalog.Rows.Select(row =>
            (row.Rule, Dev: Describe(row.Dev), Default: DescribeRule(row.Rule), Production: Describe(row.Production))
        );
        var forProduction = RuleCatalog
            .All.Values.Where(rule => rule.IsForProduction)
            .Select(rule => (Rule: rule.Name, Dev: "off", Default: "off", Production: Describe(rule.Severity)));
        var rows = changed
            .Concat(forProduction)
            .OrderBy(row => row.Rule, StringComparer.Ordinal)
            .Select(row => $"| {row.Rule} | {row.Dev} | {row.Default} | {row.Production} |");
        return Format("| rule | dev | default | production |", rows);

        static string DescribeRule(string name) => Describe(RuleCatalog.All[name].Severity);
    }

    private static string ListKnownIssues() =>
        Format(
            "| since | fixed in | affects | what happens | workaround | source |",
            KnownIssue.All.Select(issue =>
                $"| {issue.Since} | {issue.FixedIn?.ToString() ?? "none yet"} | {issue.Condition} | "
                + $"{issue.Consequence} | {issue.Workaround} | {issue.Source} |"
            )
        );

    private static string ListSupport()
    {
        var rows = ReleaseLine.All.Reverse().Select(line =>
            $"| {line} | {line.LastRelease(null)}{(line.IsSupported(isEnterprise: false) ? ", maintained" : "")} "
            + $"| {line.License} | {line.LastRelease("ent")}{(line.IsLts ? ", LTS" : "")} "
            + $"| {line.EnterpriseEnd?.ToString("O", CultureInfo.InvariantCulture) ?? "ended"} | {line.Source} |"
        );
        return FormattableString.Invariant($"As of {ReleaseLine.CheckedOn:O}:\n\n")
            + Format("| release | community edition | license | Enterprise | Enterprise support ends | source |", rows);
    }

    private static string ListChangedDefaults() =>
        Format(
            "| key | old default | new default | effect | what to do | source |",
            DefaultChanges.All.Select(change =>
                $"| `{change.Key}` | {change.First} "
                + $"| {string.Join("; ", change.Later.Select(later => $"{later.Value} from {later.Since}"))} "
                + $"| {change.Consequence} | {change.Help} | {change.Source} |"
            )
        );

    private static string Describe(Severity? severity) => severity is { } known ? FindingText.Describe(known) : "";

    private static string Format(string head, IEnumerable<string> rows)
    {
        var line = "|" + string.Concat(Enumerable.Repeat(" --- |", head.Count(c => c == '|') - 1));
        return string.Join('\n', [head, line, .. rows]) + "\n";
    }
}
