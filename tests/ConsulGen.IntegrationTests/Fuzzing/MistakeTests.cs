using Xunit.Abstractions;

namespace ConsulGen.Tests.Fuzzing;

/// <summary>
/// Makes one ordinary mistake at a time in the inventories of the guides, the examples and the cases, and runs the gate
/// from the original to the result. It skips Git and the parser of the command line, which would take most of the time.
/// </summary>
public sealed partial class MistakeTests(ITestOutputHelper log) : IDisposable
{
    /// <summary>The number of mistakes in each inventory. <c>CONSULGEN_FUZZ</c> raises it.</summary>
    private static readonly int Count = 1 + (Fuzz.Count / 500);

    private static readonly string[] Formats = [.. GateFormats.Names];
    private static readonly CliContext Silent = new(TextReader.Null, TextWriter.Null, TextWriter.Null);

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void no_ordinary_mistake_crashes_the_gate()
    {
        var settings = new GateSettings(_scratch["output"], "2027-01-01", Severity.Error, DetailedExitCode: false);
        var gate = new Gate(settings, Silent);
        var crashes = new Dictionary<string, string>();
        var outcomes = new List<string>();
        foreach (var path in ChooseInventories())
        {
            var input = InventoryInput.Read(path, Silent);
            var old = InventoryCompiler.Compile(input);
            foreach (var mistake in ChooseMistakes(input.Sources[0].Text))
            {
                var wrong = input.Sources[0].WithText(mistake.ApplyTo(input.Sources[0].Text));
                try
                {
                    var next = InventoryCompiler.Compile(input with { Sources = [wrong] });
                    var result = gate.Check(new InventoryChange(path, old, next));
                    var format = Formats[Sample.Hash(wrong.Text) % Formats.Length];
                    GateFormats.Write(format, new([result], comparesBundles: true), color: false, TextWriter.Null);
                    outcomes.Add(DescribeOutcome(next));
                }
                catch (Exception e)
                {
                    var place = OwnMethod().Match(e.ToString()).Value;
                    crashes.TryAdd(place, $"{path}: {mistake}\n{wrong.Text}\n{e}");
                }
            }
        }

        log.WriteLine(string.Join(", ", outcomes.CountBy(outcome => outcome)));
        Assert.True(crashes.Count == 0, string.Join("\n\n", crashes.Values));
        Assert.Equal(["built", "has errors", "unreadable"], outcomes.Distinct().Order(StringComparer.Ordinal));
    }

    private static string DescribeOutcome(Compilation inventory)
    {
        if (inventory is UnreadableInput)
            return "unreadable";
        return inventory.HasErrors ? "has errors" : "built";
    }

    /// <summary>The text of an inventory is its name here, because most blocks of the guides have none.</summary>
    private IEnumerable<string> ChooseInventories()
    {
        var paths = ListExamples().Concat(WriteGuides()).Concat(WriteChanges()).DistinctBy(File.ReadAllText);
        return Sample.Choose(paths, File.ReadAllText, oneIn: TestRequirements.RunsSlowTests ? 1 : 5);
    }

    private static IEnumerable<Mistake> ChooseMistakes(string inventory)
    {
        var mistakes = Mistake.ListAll(inventory);
        new Random(Sample.CreateSeed(inventory)).Shuffle(mistakes);
        return mistakes.Take(Count);
    }

    private IEnumerable<string> ListExamples()
    {
        foreach (var preset in InitCommand.Presets)
            InitCommand.Run(new InitOptions { Path = _scratch[$"presets/{preset}.yml"], Preset = preset }, Silent);
        string[] directories =
        [
            _scratch["presets"],
            Repository.PathOf("inventories"),
            Repository.PathOf("src/ConsulGen.Cli/Examples"),
            Repository.PathOf("tests/lab/scenarios"),
            Cases.DirectoryPath,
        ];
        return directories.SelectMany(directory => ListFiles(directory, "*.yml")).Where(IsInventory);
    }

    /// <summary>Writes all files of each page, because its inventories can name the others.</summary>
    private IEnumerable<string> WriteGuides()
    {
        foreach (var page in DocPage.All)
        {
            foreach (Match block in CodeBlock().Matches(DocPage.Text(page)))
            {
                var name = block.Groups["name"].Value;
                var text = block.Groups["text"].Value;
                var isYaml = block.Groups["kind"].Value == "yaml";
                if (name.Length > 0 && !File.Exists(_scratch[$"guides/{page}/{name}"]))
                    _scratch.Write($"guides/{page}/{name}", text);
                else if (isYaml)
                    _scratch.Write($"guides/{page}/block-{block.Index}.yml", text);
            }
        }

        return ListFiles(_scratch["guides"], "*.yml").Where(IsInventory);
    }

    private IEnumerable<string> WriteChanges()
    {
        foreach (var path in ListFiles(Cases.DirectoryPath, "*.diff"))
        {
            var (old, next) = Cases.ReadChange(path);
            var name = Path.GetRelativePath(Cases.DirectoryPath, path);
            yield return _scratch.Write($"{name}/old.yml", old);
            yield return _scratch.Write($"{name}/new.yml", next);
        }
    }

    private static IEnumerable<string> ListFiles(string directory, string pattern) =>
        Directory
            .GetFiles(directory, pattern, SearchOption.AllDirectories)
            .Select(LocalPath.WithSlashes)
            .Order(StringComparer.Ordinal);

    private static bool IsInventory(string path) => InventoryKey().IsMatch(File.ReadAllText(path));

    [GeneratedRegex("(?m)^(datacenters|extends|consul):")]
    private static partial Regex InventoryKey();

    [GeneratedRegex(@"(?ms)^```(?<kind>[a-z]+)(?: (?<name>[\w./-]+))?\n(?<text>.*?)^```")]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"ConsulGen\.[^(\n]*\(")]
    private static partial Regex OwnMethod();
}
