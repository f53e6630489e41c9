namespace ConsulGen.Tests.Docs;

/// <summary>What a reader copies from the README or the manual works.</summary>
public sealed partial class DocExampleTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public static IEnumerable<object[]> Rows =>
        from row in Row().Matches(DocPage.Text("README.md"))
        select new object[] { row.Groups["yaml"].Value, row.Groups["where"].Value };

    public static TheoryData<string> Pages => [.. DocPage.All.Where(page => ListInventories(page).Any())];

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [MemberData(nameof(Rows))]
    public void a_row_of_the_readme_changes_the_bundle_of_its_inventory(string yaml, string where)
    {
        var inventory = ListInventories("README.md").First().Groups["text"].Value;
        if (where == "on a host")
            inventory = Insert("hosts: { web1", "hosts: { web2: { address: 10.1.1.2 }, web1");
        var before = Build(inventory);
        var datacenters = inventory.IndexOf("datacenters:", StringComparison.Ordinal);
        _scratch.Write("base.yml", inventory[..datacenters] + "agent: { log_level: DEBUG }\n");

        var after = Build(
            where switch
            {
                "at the top" => $"{inventory}{yaml}\n",
                "in `consul`" => Insert("consul: { ", $"consul: {{ {yaml}, "),
                "in the service" => Insert("{ web: { ", $"{{ web: {{ {yaml}, "),
                "on a host" => Insert("web1: { ", $"web1: {{ {yaml}, "),
                "beside `servers`, with `ui: true`" => $"{inventory}    {yaml}\nui: true\n",
                _ when where.Contains("`base.yml`", StringComparison.Ordinal) => $"{yaml}\n{inventory[datacenters..]}",
                _ => throw new InvalidOperationException($"Say where `{where}` is."),
            }
        );

        Assert.NotEqual(before, after);

        string Insert(string place, string text) => inventory.Replace(place, text, StringComparison.Ordinal);
    }

    [Fact]
    public void the_test_finds_each_row_of_the_readme()
    {
        var table = DocPage.Text("README.md").Split("| to get |")[1].Split("\n\n")[0];
        Assert.Equal(table.Split('\n').Length - 2, Rows.Count());
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void each_whole_inventory_passes_lint_unless_its_page_shows_the_error(string page)
    {
        var text = DocPage.Text(page);
        foreach (var file in Block().Matches(text).Where(block => block.Groups["name"].Success).Reverse())
            _scratch.Write(file.Groups["name"].Value, file.Groups["text"].Value);

        foreach (var inventory in ListInventories(page))
        {
            var name = inventory.Groups["name"] is { Success: true } own ? own.Value : "unnamed.yml";
            var linted = Tool.Run("lint", _scratch.Write(name, inventory.Groups["text"].Value));
            var showsError = Regex.IsMatch(text, $@"(?m)^{Regex.Escape(name)}:\d+:\d+: error ");
            Assert.True(linted.ExitCode == 0 || showsError, linted.Out + linted.Error);
        }
    }

    [Fact]
    public void the_index_of_the_examples_has_each_one()
    {
        var linked = Regex.Matches(DocPage.Text("inventories/README.md"), @"(?m)^\| \[.+?\]\((.+?)\)");
        var examples = Directory.GetFileSystemEntries(Repository.PathOf("inventories")).Select(Path.GetFileName);
        Assert.Equal(
            examples.Where(name => name is not ("README.md" or ['.', ..])).Order(StringComparer.Ordinal),
            linked.Select(link => link.Groups[1].Value).Order(StringComparer.Ordinal)
        );
    }

    private static IEnumerable<Match> ListInventories(string page) =>
        from block in Block().Matches(DocPage.Text(page))
        let keys = Regex.Matches(block.Groups["text"].Value, @"(?m)^\w+(?=:)").Select(key => key.Value).ToList()
        where block.Groups["kind"].Value == "yaml" && keys.Contains("datacenters") && keys.Contains("consul")
        // A base gets its hosts from the files that extend it.
        where block.Groups["name"].Value != "base.yml"
        select block;

    /// <summary>Returns the text of all files.</summary>
    private string Build(string inventory)
    {
        var built = Tool.Run("build", _scratch.Write("staging.yml", inventory), "-o", _scratch["output"]);
        Assert.True(built.ExitCode == 0, built.Out + built.Error);
        Assert.DoesNotContain(" warning ", built.Out, StringComparison.Ordinal);
        var files = Directory.GetFiles(_scratch["output"], "*", SearchOption.AllDirectories);
        return string.Concat(files.Order(StringComparer.Ordinal).Select(File.ReadAllText));
    }

    [GeneratedRegex(@"(?m)^\| [^|]+ \| `(?<yaml>[^`]+)` \| (?<where>[^|]+) \| \[")]
    private static partial Regex Row();

    [GeneratedRegex(@"(?ms)^```(?<kind>[a-z]+)(?: (?<name>[a-z0-9./]+))?\n(?<text>.*?)^```")]
    private static partial Regex Block();
}
