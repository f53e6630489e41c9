namespace ConsulGen.Tests.Install;

/// <summary>
/// Compares the generator, <c>install.sh</c> and <c>import</c> with <c>install-conf.tsv</c>.
/// <c>test_install_conf.py</c> does that for the engine and the simulator.
/// </summary>
public sealed partial class InstallConfTests
{
    private const string Host = "src/engine/host";

    private static readonly Dictionary<string, KeyRow> Keys = File.ReadLines(
            Repository.PathOf($"{Host}/install-conf.tsv")
        )
        .Where(line => !line.StartsWith('#'))
        .Select(line => line.Split('\t'))
        .ToDictionary(cells => cells[0], cells => new KeyRow(cells[1] == "yes", cells[2], cells[3].Split(' ')));

    [Fact]
    public void the_generator_writes_each_key_as_described()
    {
        var built = Cases
            .All("emit")
            .SelectMany(name => EmitCase.Load(name).Files)
            .Where(file => file.Path.EndsWith("/install.conf", StringComparison.Ordinal))
            .Select(file => file.Content.Text);
        var examples = Directory
            .GetFiles(ExampleBundles.PathOf(), "install.conf", SearchOption.AllDirectories)
            .Select(File.ReadAllText);
        var settings = built.Concat(examples).SelectMany(Parse).ToList();

        // Only the engine writes is_reused, and only export is_export. Each other key needs an example here.
        AssertSame(Keys.Keys, [.. settings.Select(values => values.Key), "is_reused", "is_export"]);
        Assert.Empty(settings.Where(values => values.Count() > 1 && !Keys[values.Key].Repeats).Select(v => v.Key));
        Assert.Empty(
            from values in settings
            from value in values
            where !Keys[values.Key].Pattern.IsMatch(value)
            select $"{values.Key}={value}"
        );
    }

    [Fact]
    public void install_sh_reads_the_keys_that_name_it()
    {
        var script = string.Concat(Directory.GetFiles(Repository.PathOf(Host), "*.sh").Select(File.ReadAllText));
        var inLoops =
            from loop in Loop().Matches(script)
            from word in loop.Groups["word"].Captures
            select word.Value + loop.Groups["suffix"].Value;
        AssertSame(ListKeysOf("install.sh"), inLoops.Concat(ShellKey().Matches(script).Select(m => m.Groups[1].Value)));
    }

    private static IEnumerable<string> ListKeysOf(string reader) =>
        Keys.Where(key => key.Value.Readers.Contains(reader)).Select(key => key.Key);

    private static ILookup<string, string> Parse(string conf) =>
        conf.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split('=', 2))
            .ToLookup(parts => parts[0], parts => parts[1]);

    private static void AssertSame(IEnumerable<string> described, IEnumerable<string> used)
    {
        var (table, code) = (described.ToHashSet(), used.ToHashSet());
        Assert.True(
            table.SetEquals(code),
            $"Only in install-conf.tsv: {string.Join(", ", table.Except(code))}\n"
                + $"Only in the code: {string.Join(", ", code.Except(table))}"
        );
    }

    /// <summary><c>conf[KEY]</c>.</summary>
    [GeneratedRegex(@"\bconf\[(\w+)\]")]
    private static partial Regex ShellKey();

    /// <summary>A loop over names with <c>conf[$name]</c> or <c>conf[${name}_suffix]</c> in its body.</summary>
    [GeneratedRegex(
        @"^(?<indent> +)for (?<variable>\w+) in(?:[ \\\n]+(?<word>\w+))+; do\n(?:\k<indent> .*\n)*?"
            + @".*\bconf\[\$\{?\k<variable>\}?(?<suffix>\w*)\]",
        RegexOptions.Multiline
    )]
    private static partial Regex Loop();

    private sealed record KeyRow(bool Repeats, string Value, string[] Readers)
    {
        public Regex Pattern { get; } = CreatePattern(Value.Split(' '));

        private static Regex CreatePattern(string[] words)
        {
            var parts = words.Select((word, i) =>
                word[0] == '[' ? "( .+)?"
                : char.IsLower(word[0]) ? $" ({word})"
                : i == words.Length - 1 ? " .+"
                : @" \S+"
            );
            return new Regex($"^{string.Concat(parts)[1..]}$");
        }
    }
}
