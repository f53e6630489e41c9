namespace ConsulGen.Tests.Fuzzing;

/// <summary>
/// GitHub's Markdown parser reads generated pages and plans. Hostile texts don't change their structure.
/// </summary>
public sealed class MarkdownReaderTests
{
    private const int Batch = 200;

    [ConditionalFact(Needs.Node)]
    public void no_text_becomes_a_part_of_a_page()
    {
        var (failed, read) = (new List<string>(), 0);
        for (var seed = Fuzz.First; seed < Fuzz.First + Fuzz.Count && failed.Count < 10;)
        {
            var pages = new List<(int Seed, string Path, string Harmless, string Hostile)>();
            for (; seed < Fuzz.First + Fuzz.Count && pages.Count < Batch; seed++)
            {
                var (harmless, hostile) = (Pages(seed, "zq;qz"), Pages(seed, HostileInventory.ValueOf(seed)));
                pages.AddRange(
                    harmless.Keys.Intersect(hostile.Keys).Select(path => (seed, path, harmless[path], hostile[path]))
                );
            }

            read += pages.Count;
            var parts = Parts([.. pages.Select(p => p.Harmless), .. pages.Select(p => p.Hostile)]);
            failed.AddRange(
                pages
                    .Where((_, i) => parts[i] != parts[i + pages.Count])
                    .Where(p => !LooksLikePlainWord(p.Seed, p.Path, p.Hostile))
                    .Select(p => $"=== seed {p.Seed}, {p.Path}:\n{p.Hostile}")
            );
        }

        Assert.True(failed.Count == 0, string.Join("\n", failed));
        Assert.True(read > Fuzz.Count / 20, $"{read} pages");
    }

    /// <summary>The semicolon of the harmless text makes its sentence a code span. Letters and dashes don't.</summary>
    private static bool LooksLikePlainWord(int seed, string path, string page) =>
        Pages(seed, "zqxqz").TryGetValue(path, out var plain) && Parts([plain, page]).Distinct().Count() == 1;

    private static string[] Parts(IReadOnlyList<string> texts)
    {
        var ran = Run.Program(
            "node",
            [Repository.PathOf("tests/node/markdown.cjs"), TestRequirements.NodeModules],
            JsonSerializer.Serialize(texts)
        );
        Assert.True(ran.ExitCode == 0, ran.Error);
        return JsonSerializer.Deserialize<string[]>(ran.Out) ?? [];
    }

    private static Dictionary<string, string> Pages(int seed, string text)
    {
        var (old, next) = (Compile(seed, "x"), Compile(seed, text));
        var pages = (next.Build()?.Files ?? [])
            .Where(f => f.Path.EndsWith(".md", StringComparison.Ordinal))
            .ToDictionary(f => f.Path, f => f.Text, StringComparer.Ordinal);
        if (pages.Count == 0 || Planner.CreatePlan(old, next) is not { } plan)
            return pages;
        using var written = new StringWriter(CultureInfo.InvariantCulture);
        PlanMarkdownFormat.Write(plan, written);
        pages["plan"] = written.ToString();
        return pages;
    }

    private static Compilation Compile(int seed, string text) =>
        Inputs.CompileFiles([new SourceText("inventory.yml", HostileInventory.Text(seed, text))], "inventory");
}
