using System.Diagnostics;
using System.Reflection;

namespace ConsulGen.Tests.Security;

/// <summary>Inputs that are too large end quickly with one finding.</summary>
public sealed partial class HostileInputTests
{
    /// <summary>Longer than a busy machine needs.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(2);

    private const string Page = "docs/reference/limits.md";

    public static TheoryData<string> Inputs => [.. HostileInputs.All.Select(i => i.What)];

    [ConditionalTheory(Needs.Time)]
    [MemberData(nameof(Inputs))]
    public void ends_soon_with_a_clear_finding(string what)
    {
        var input = HostileInputs.All.Single(i => i.What == what);
        var watch = Stopwatch.StartNew();
        var ran = Tool.RunWith(input.Yaml, "lint", "-", "--format", "json");
        Assert.True(watch.Elapsed < Longest, $"{watch.Elapsed}");
        Assert.Equal(input.Code, ran.ExitCode);
        var rules = Rule().Matches(ran.Out).Select(m => m.Groups[1].Value).ToList();
        if (input.Rule.Length == 0)
            Assert.Contains("16 MB", ran.Error, StringComparison.Ordinal);
        else if (input is { Rule: Limits.Rule, Code: 2 })
            Assert.Equal([input.Rule], rules);
        else
            Assert.Contains(input.Rule, rules);
        Assert.InRange(rules.Count, 0, Limits.Findings + 1);
    }

    [Fact]
    public void names_the_limits()
    {
        var rows = new StringBuilder("| limit | for |\n| --- | --- |\n");
        foreach (
            var field in typeof(Limits)
                .GetFields(BindingFlags.Public | BindingFlags.Static)
                .Where(f => f.FieldType == typeof(int))
        )
            rows.Append("| ")
                .Append(Limits.Count((int)field.GetRawConstantValue()!))
                .Append(" | ")
                .Append(Words[field.Name])
                .Append(" |\n");
        DocPage.CheckPart(Page, "limits", rows.ToString());
    }

    private static readonly Dictionary<string, string> Words = new()
    {
        [nameof(Limits.Bytes)] = "bytes in the YAML of an inventory with its bases, and in each list of hosts",
        [nameof(Limits.TemplateBytes)] = "bytes in each template, policy or other file that reaches the bundle",
        [nameof(Limits.ReferencedBytes)] = "bytes in all those files and lists of hosts together",
        [nameof(Limits.Nodes)] = "keys and values in all files",
        [nameof(Limits.Hosts)] = "hosts",
        [nameof(Limits.Datacenters)] = "datacenters",
        [nameof(Limits.Servers)] = "servers in all datacenters",
        [nameof(Limits.ServiceFiles)] = "service files. Each service counts on each host that has it",
        [nameof(Limits.ScrapeTargets)] = "scrape jobs of Prometheus, multiplied by the servers",
        [nameof(Limits.ExpandedText)] = "characters that placeholders expand to on all hosts",
        [nameof(Limits.ExpandedValues)] = "values in a list or mapping that a placeholder expands to",
        [nameof(Limits.SettingsText)] = "characters in the settings and join lists of all hosts",
        [nameof(Limits.ListedHosts)] = "hosts, counted once for each of your files whose template uses `hosts`",
        [nameof(Limits.HostListValues)] = "values in each list of hosts, with those that you don't use",
        [nameof(Limits.Traits)] = "traits",
        [nameof(Limits.TraitLevels)] = "uses of traits",
        [nameof(Limits.InheritedValues)] = "inherited values that are copied because a level changes their mapping",
        [nameof(Limits.RiskHosts)] = "hosts in `risks`",
        [nameof(Limits.OwnFilesText)] = "characters in your own files on all hosts",
        [nameof(Limits.Findings)] = "findings in a report",
    };

    [GeneratedRegex("\"rule\": *\"([a-z0-9-]+)\"")]
    private static partial Regex Rule();
}
