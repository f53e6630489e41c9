namespace ConsulGen.Tests.Fuzzing;

/// <summary>
/// Random and partly broken inventories give findings, a valid bundle or a plan, and never an exception. A failure
/// shows the seed and the inventory.
/// </summary>
public sealed class FuzzTests
{
    [Fact]
    public void every_inventory_ends_with_findings_or_a_bundle()
    {
        var built = 0;
        Fuzz.Check(RandomInventory.Broken, (_, text) =>
        {
            var compilation = Compile(text);
            Assert.All(compilation.Findings, f => Assert.NotNull(f.Span.Text));
            if (compilation.Build(new DeployEmitter(), vendor: true) is not { } bundle)
                return;
            CheckPaths(bundle);
            built++;
        });
        Assert.True(built > Fuzz.Count / 20, $"only {built} of {Fuzz.Count} were built");
    }

    [Fact]
    public void a_fix_causes_no_new_error() => Fuzz.Check(RandomInventory.Broken, (_, text) =>
        {
            var before = Compile(text);
            if (!before.Findings.Any(f => f.Fix is not null))
                return;
            var source = Fixer.Run(before)[0].Source;
            var made = Errors(Compile(source.Text)).Except(Errors(before)).ToList();
            if (made.Count > 0)
                throw new InvalidOperationException($"made {string.Join("; ", made)}\n--- fixed:\n{source.Text}");
            var again = Fixer.Run(Compile(source.Text))[0].Source;
            if (again.Text != source.Text)
                throw new InvalidOperationException($"fixed again:\n{again.Text}");
        });

    [Fact]
    public void every_pair_has_a_plan_or_findings()
    {
        var plans = 0;
        Fuzz.Check(Pair, (seed, _) =>
        {
            var (old, next) = PairOf(seed);
            if (Planner.CreatePlan(Compile(old), Compile(next)) is not null)
                plans++;
        });
        Assert.True(plans > Fuzz.Count / 20, $"only {plans} of {Fuzz.Count} had a plan");
    }

    [Fact]
    public void any_bytes_end_with_findings()
    {
        using var scratch = new ScratchDirectory();
        var path = Path.Join(scratch.Path, "x.yml");
        Fuzz.Check(
            seed => Convert.ToHexString(TextMutation.Bytes(seed)),
            (seed, _) =>
            {
                File.WriteAllBytes(path, TextMutation.Bytes(seed));
                var ran = Tool.Run("lint", path, "--format", seed % 2 == 0 ? "sarif" : "text");
                if (ran.ExitCode is not (0 or 1 or 2))
                    throw new InvalidOperationException($"exit code {ran.ExitCode}: {ran.Error}");
            }
        );
    }

    private static string Pair(int seed) => PairOf(seed) is var (old, next) ? $"{old}--- next:\n{next}" : "";

    private static (string Old, string Next) PairOf(int seed)
    {
        var old = new RandomInventory(seed, 1).Text();
        return (old, seed % 2 == 0 ? TextMutation.Of(old, new Random(seed)) : new RandomInventory(seed + 1, 1).Text());
    }

    private static Compilation Compile(string text) =>
        Inputs.CompileFiles([new SourceText("inventory.yml", text)], "inventory");

    private static HashSet<string> Errors(Compilation compilation) =>
        [
            .. compilation
                .Findings.Where(f => f.Severity == Severity.Error)
                .Select(f => $"{f.Rule} {f.Condition}: {f.Cause ?? f.Message}"),
        ];

    /// <summary>
    /// No path is both a file and a directory, no two paths differ only in case, and no name is too long.
    /// </summary>
    private static void CheckPaths(Bundle bundle)
    {
        var paths = bundle.Files.Select(f => f.Path).ToList();
        var directories = paths.SelectMany(Directories).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var path in paths)
        {
            if (!seen.Add(path) || directories.Contains(path))
                throw new InvalidOperationException($"{path} is there twice");
            if (path.Split('/').Any(n => Encoding.UTF8.GetByteCount(n) > 255))
                throw new InvalidOperationException($"{path} is too long");
        }
    }

    private static IEnumerable<string> Directories(string path)
    {
        for (var i = path.IndexOf('/', StringComparison.Ordinal); i >= 0; i = path.IndexOf('/', i + 1))
            yield return path[..i];
    }
}
