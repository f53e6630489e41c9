using static ConsulGen.Tests.Planning.HashedWording;

namespace ConsulGen.Tests.Planning;

/// <summary><c>check --base</c> decides the same in Git, whatever its findings, risks and problems say.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class GateWordingTests : IDisposable
{
    private const string Path = "inventory.yml";

    private readonly ScratchDirectory _repository = new();
    private readonly string _directoryBefore = Directory.GetCurrentDirectory();

    public GateWordingTests() => Directory.SetCurrentDirectory(_repository.Path);

    public void Dispose()
    {
        Directory.SetCurrentDirectory(_directoryBefore);
        _repository.Dispose();
    }

    [ConditionalFact("git")]
    public void no_verdict_exit_code_or_reported_rule_depends_on_wording()
    {
        var verdicts = new HashSet<Verdict?>();
        Git("init", "-q");

        Assert.All(ListChanges().Where((_, i) => TestRequirements.RunsSlowTests || i % 20 == 0), (change, i) =>
        {
            // A third has no bundle, a third an outdated one, and a third also a baseline of the old inventory.
            var settings = new GateSettings("output", "2027-01-01", Severity.Warning, DetailedExitCode: true)
            {
                Base = "HEAD",
                ComparesBundles = i % 3 > 0,
            };
            Commit(change.Old, builds: settings.ComparesBundles);
            if (i % 3 == 2 && Tool.Run("lint", Path, "--baseline", "known.json", "--write-baseline").ExitCode == 0)
                settings = settings with { Baseline = "known.json" };
            _repository.Write(Path, change.New);
            if (i % 3 == 2)
                Tool.Run("build", Path);

            var plain = Check(settings, hashes: false);

            Assert.Equal(plain, Check(settings, hashes: true));
            verdicts.Add(plain.Verdict);
        });

        Assert.Superset(new HashSet<Verdict?> { Verdict.Safe, Verdict.Warning, Verdict.Blocked }, verdicts);
    }

    private static (Verdict? Verdict, int ExitCode, string Rules) Check(GateSettings settings, bool hashes)
    {
        using var session = new GitSession();
        var context = new CliContext(TextReader.Null, TextWriter.Null, TextWriter.Null) { Git = session };
        var change = InventoryChange.FromGit(new GitRevision(session, "HEAD"), [Path], settings.Output, context)[0];
        if (hashes)
            change = change with { Old = Hash(change.Old!), New = Hash(change.New!) };
        var gate = new Gate(settings, context);
        var checkedOne = gate.Check(change);
        var result = new GateResult([hashes ? HashAll(checkedOne) : checkedOne], comparesBundles: true);
        var rules = result.Findings.SelectMany(inventory => inventory.Findings, (_, f) => $"{f.Severity} {f.Rule}");
        return (result.Verdict, gate.ChooseExitCode(result), string.Join(", ", rules.Order(StringComparer.Ordinal)));
    }

    private static InventoryResult HashAll(InventoryResult result) =>
        result with
        {
            Plan = result.Plan is not { } plan ? null : plan with
            {
                Risks = [.. plan.Risks.Select(Hash)],
                Accepted = [.. plan.Accepted.Select(accepted => accepted with { Risk = Hash(accepted.Risk) })],
                NewWarnings = [.. plan.NewWarnings.Select(Hash)],
            },
            Problem = result.Problem is not { } problem ? null : problem with
            {
                Message = Hash(problem.Message),
                Advice = Hash(problem.Advice),
            },
        };

    private void Commit(string inventory, bool builds)
    {
        if (Directory.Exists(_repository["output"]))
            Directory.Delete(_repository["output"], recursive: true);
        _repository.Write(Path, inventory);
        if (builds)
            Tool.Run("build", Path);
        Git("add", "--all");
        Git("commit", "--allow-empty", "-qm", "base");
    }

    private void Git(params string[] arguments)
    {
        string[] options = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "gc.auto=0"];
        var result = Run.Program("git", [.. options, .. arguments], directory: _repository.Path);
        Assert.True(result.ExitCode == 0, result.Error);
    }
}
