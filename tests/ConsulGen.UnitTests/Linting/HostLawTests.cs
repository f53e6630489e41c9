namespace ConsulGen.Tests.Linting;

/// <summary>Laws for the bad example of each rule's page: no result depends on which host comes first.</summary>
public sealed partial class HostLawTests
{
    private const string Twin = "zz";

    public static TheoryData<string> Rules => [.. RuleCatalog.Rules.Select(rule => rule.Name)];

    [Theory]
    [MemberData(nameof(Rules))]
    public void the_order_of_names_changes_no_verdict_and_no_exit_code(string rule)
    {
        var page = RulePage.Of(rule);
        var compilations = new[] { page.Compile(page.Good), page.Compile(page.Bad) };
        var hosts = compilations.OfType<CompiledInventory>().SelectMany(ListHostKeys).ToList();
        // A range keeps its order, and so do the hosts that one of the two inventories has in a range.
        var stems = hosts.Where(host => host.Key != host.Name).Select(host => host.Key.Split('[')[0]).ToList();
        var keys = hosts.GroupBy(host => stems.Find(host.Name.StartsWith) ?? host.Name);
        // These rules are about the names themselves.
        if (rule is "duplicate-node-name" or "pool-token-overlaps" or "token-for-other-node")
            return;

        Assert.Equal(Judge(page.Good, page.Bad), Judge(Reverse(page.Good), Reverse(page.Bad)));

        string Judge(string good, string bad) =>
            $"{page.Compile(bad).Findings.Max(finding => finding.Severity)} {RiskPage.Plan(good, bad).Verdict} "
            + RiskPage.Plan(bad, good).Verdict;

        string Reverse(string yaml)
        {
            foreach (var (index, group) in keys.OrderBy(key => key.Key, NaturalOrder.Instance).Index())
                foreach (var name in group.SelectMany(host => new[] { host.Key, host.Name }).Distinct())
                {
                    var word = $@"(?<![\w-]){Regex.Escape(name)}(?![\w\[-])";
                    yaml = Regex.Replace(yaml, word, $"{(char)('y' - index)}$0");
                }

            return yaml;
        }
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public void ignoring_one_host_does_not_hide_a_second_one(string rule)
    {
        var page = RulePage.Of(rule);
        if (!RuleCatalog.All[rule].IsConfigurable || page.Compile(page.Bad) is not CompiledInventory inventory)
            return;
        var lines = page.Bad.Split('\n');
        var line = inventory.Findings[0].Span.Line - 1;
        if (FindEntry(inventory, lines, line) is not var (start, end))
            return;
        string[] twin = [Rename(lines[start]), .. lines[(start + 1)..end]];
        twin = Array.ConvertAll(twin, text => ThirdNumber().Replace(text, "77"));
        // If the twin alone has no finding, the rule is about the place of the host in the cluster.
        if (!page.Compile(Join([.. lines[..start], .. twin, .. lines[end..]])).Findings.Any(f => f.Rule == rule))
            return;
        var both = Join([.. lines[..end], .. twin, .. lines[end..]]);
        // The same is true if a second such host ends the finding.
        if (!page.Compile(both).Findings.Any(finding => finding.Rule == rule))
            return;
        lines[line] += $" # consulgen:ignore {rule} on purpose";

        var findings = page.Compile(Join([.. lines[..end], .. twin, .. lines[end..]])).Findings;

        Assert.Contains(findings, finding => finding.Rule == rule);

        static string Join(string[] parts) => string.Join('\n', parts);
    }

    /// <summary>The lines of the host's entry that contains a line. Null if it belongs to no host.</summary>
    private static (int Start, int End)? FindEntry(CompiledInventory inventory, string[] lines, int line)
    {
        foreach (var host in inventory.Topology.Hosts.Where(host => host.Pool is null))
        {
            var start = host.Span.Line - 1;
            var indent = Indent(lines[start]);
            var end = Array.FindIndex(lines, start + 1, text => Indent(text) <= indent);
            if (host.Span.Column == indent + 1 && line >= start && line < end)
                return (start, end);
        }

        return null;

        static int Indent(string text) => text.Length - text.TrimStart().Length;
    }

    private static string Rename(string line) => line.Insert(line.Length - line.TrimStart(' ', '"').Length, Twin);

    private static IEnumerable<(string Key, string Name)> ListHostKeys(CompiledInventory inventory) =>
        from host in inventory.Topology.Hosts
        where host.Pool is null
        select (host.Span.Text.Trim('"', '\''), host.Name);

    /// <summary>The third number of an IPv4 address.</summary>
    [GeneratedRegex(@"(?<=\b[0-9]+\.[0-9]+\.)[0-9]+(?=\.)")]
    private static partial Regex ThirdNumber();
}
