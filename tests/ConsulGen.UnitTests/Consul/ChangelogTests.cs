using System.Reflection;

namespace ConsulGen.Tests.Consul;

/// <summary>Each change in Consul's changelog has a decision in <c>changelog.tsv</c>.</summary>
public sealed class ChangelogTests
{
    private static readonly string EntryKeys = File.ReadAllText(
        Repository.PathOf("src/ConsulGen.Core/Consul/Releases/config-entry-keys.json")
    );

    private static readonly Dictionary<string, Func<string, bool>> Targets = new()
    {
        ["default"] = name => DefaultChanges.All.Any(d => d.Key == name),
        ["entry"] = name => EntryKeys.Contains($"\"{name}\":", StringComparison.Ordinal),
        ["envoy"] = name => ConsulVersion.Parse(name + ".0") is { } version && EnvoyVersions.For(version) is not null,
        ["feature"] = name => typeof(Feature).GetField(name, BindingFlags.Public | BindingFlags.Static) is not null,
        ["issue"] = name => KnownIssue.All.Any(i => Words(i.Effect + " " + i.Source).Contains(name)),
        ["key"] = name => AgentKeys.Instance.Find(name) is not null,
        ["risk"] = RiskCatalog.All.ContainsKey,
        ["rule"] = RuleCatalog.All.ContainsKey,
        ["word"] = AllWords().Contains,
    };

    private static readonly List<string[]> Rows = Read("changelog.tsv");

    private static readonly Dictionary<string, int> Counts = Read("changelog-counts.tsv")
        .ToDictionary(r => r[0], r => int.Parse(r[1], CultureInfo.InvariantCulture));

    [Fact]
    public void each_change_has_a_decision()
    {
        Assert.All(Rows, row =>
        {
            Assert.Equal(4, row.Length);
            Assert.All(row[0].Split(' '), release => Assert.NotNull(ConsulVersion.Parse(release)));
            Assert.Contains(row[2], (string[])["added", "covered", "minor", "not-visible"]);
            Assert.NotEmpty(row[3]);
        });
        Assert.Empty(Duplicates(Rows.Where(r => r[1] != "-").Select(r => r[1])));
        Assert.Empty(Duplicates(Rows.Select(r => string.Join('\t', r))));
    }

    [Fact]
    public void referenced_rules_and_known_bugs_exist() =>
        Assert.All(Rows.Where(r => r[2] is "added" or "covered"), row =>
        {
            var target = row[3].Split(' ', 2);
            Assert.True(Targets[target[0]](target[1]), row[3]);
        });

    [Fact]
    public void no_change_is_missing()
    {
        var found = Rows.SelectMany(r => r[0].Split(' ')).CountBy(r => r).ToDictionary();
        Assert.Equal(Counts.Where(c => c.Value > 0).ToDictionary(), found);
    }

    [Fact]
    public void each_release_is_listed() =>
        Assert.All(ReleaseLine.All, line =>
            Assert.All(Enumerable.Range(0, line.Community + 1), patch =>
                Assert.Contains(new ConsulVersion(line.Major, line.Minor, patch).ToString(), Counts.Keys)
            )
        );

    private static HashSet<string> AllWords()
    {
        var releases = UpgradePath.Lines.Select(v => v with { Edition = "ent" }).ToList();
        return
        [
            .. typeof(AllowedValues)
                .GetFields(BindingFlags.Public | BindingFlags.Static)
                .Select(f => f.GetValue(null))
                .OfType<AllowedValues>()
                .SelectMany(words => releases.SelectMany(words.KnownTo)),
        ];
    }

    private static string[] Words(string text) => text.Split([' ', ',', ';', ':', '(', ')', '.', '#', '`']);

    private static IEnumerable<string> Duplicates(IEnumerable<string> texts) =>
        texts.CountBy(t => t).Where(t => t.Value > 1).Select(t => t.Key);

    private static List<string[]> Read(string file) =>
        [
            .. File.ReadLines(Repository.PathOf($"tests/ConsulGen.UnitTests/Consul/{file}"))
                .Where(l => l[0] != '#')
                .Select(l => l.Split('\t')),
        ];
}
