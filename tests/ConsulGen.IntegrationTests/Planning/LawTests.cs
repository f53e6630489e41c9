namespace ConsulGen.Tests.Planning;

/// <summary>
/// Four laws of the verdict, over the cases of <c>plan</c>, the examples of all risks, and <c>verdicts.txt</c>. It
/// tries a fifth of the changes, and all of them with <c>CONSULGEN_ALL_LAWS=1</c>.
/// </summary>
/// <remarks>
/// <c>law-exceptions.txt</c> has each exception with its reason and its verdict. One that isn't required fails too.
/// </remarks>
public sealed class LawTests
{
    private static readonly bool TriesAll = Environment.GetEnvironmentVariable("CONSULGEN_ALL_LAWS") == "1";

    private static readonly Dictionary<string, Verdict> Exceptions =
        File.ReadLines(Repository.PathOf("tests/ConsulGen.IntegrationTests/Planning/law-exceptions.txt"))
            .Where(line => line != "" && !line.StartsWith('#'))
            .Select(line => line.Split(": "))
            .ToDictionary(parts => parts[0], parts => Enum.Parse<Verdict>(parts[1]));

    private static readonly Lazy<List<Example>> Examples = new(ReadExamples);

    private readonly List<string> _problems = [];
    private int _comparisons;

    [ConditionalFact(Needs.Time)]
    public void something_unrelated_in_both_inventories_does_not_weaken_the_verdict()
    {
        foreach (var example in Examples.Value.Where(example => example.Verdict > Verdict.Safe))
            foreach (var edit in LawEdits.Unrelated)
                Compare(example, edit, Apply(edit, example.Old), Apply(edit, example.New), IsAsStrict);
        AssertNoProblem();
    }

    [ConditionalFact(Needs.Time)]
    public void a_harmless_change_or_a_rename_does_not_weaken_the_verdict()
    {
        foreach (var example in Examples.Value.Where(example => example.Verdict > Verdict.Safe))
            foreach (var edit in LawEdits.Harmless.Concat(LawEdits.Spellings))
                Compare(example, edit, example.Old, Apply(edit, example.New), IsAsStrict, "beside");
        AssertNoProblem();
    }

    [ConditionalFact(Needs.Time)]
    public void another_spelling_has_the_same_verdict()
    {
        foreach (var example in Examples.Value)
            foreach (var edit in LawEdits.Spellings)
            {
                Compare(example, edit, Apply(edit, example.Old), Apply(edit, example.New), IsSame);
                var unchanged = example with { New = example.Old, Verdict = Verdict.Safe, HarmfulEdits = [] };
                Compare(unchanged, edit, Apply(edit, example.Old), example.Old, IsSame, "only");
            }

        AssertNoProblem();
    }

    [ConditionalFact(Needs.Time)]
    public void declaring_a_user_does_not_weaken_the_verdict()
    {
        var edit = LawEdits.RemoveUses;
        foreach (var example in Examples.Value)
            Compare(example, edit, Apply(edit, example.Old), Apply(edit, example.New), IsAsMild);
        AssertNoProblem(minComparisons: Examples.Value.Count / 20);
    }

    private static bool IsAsMild(Verdict plain, Verdict edited) => edited <= plain;

    private static bool IsAsStrict(Verdict plain, Verdict edited) => edited >= plain;

    private static bool IsSame(Verdict plain, Verdict edited) => edited == plain;

    private void Compare(
        Example example,
        Action<JsonObject> edit,
        string old,
        string next,
        Func<Verdict, Verdict, bool> obeys,
        string relation = "with"
    )
    {
        var isUnchanged = old == example.Old && next == example.New;
        if (isUnchanged || example.HarmfulEdits.Contains(edit) || Plan(old, next) is not { } plan)
            return;
        _comparisons++;
        var name = $"{example.Name}, {relation} {edit.Method.Name}";
        var verdict = GetVerdict(plan);
        var isObeyed = obeys(example.Verdict, verdict);
        var isException = Exceptions.TryGetValue(name, out var expected);
        if (isException && isObeyed)
            _problems.Add($"{name}: needs no exception");
        else if (isException && verdict != expected)
            _problems.Add($"{name}: {verdict}, but its exception expects {expected}");
        else if (!isException && !isObeyed)
            _problems.Add($"{name}: {verdict}, instead of {example.Verdict}. {plan.Decision.Heading}");
    }

    private void AssertNoProblem(int? minComparisons = null)
    {
        Assert.True(_problems.Count == 0, $"Of {_comparisons} comparisons:\n{string.Join('\n', _problems)}");
        var expected = minComparisons ?? Examples.Value.Count;
        Assert.True(_comparisons > expected, $"Only {_comparisons} edited inventories were valid.");
    }

    private static string Apply(Action<JsonObject> edit, string yaml)
    {
        var inventory = InventoryJson.Parse(yaml);
        edit(inventory);
        return inventory.ToYaml();
    }

    /// <summary>Null if one of the inventories has errors, which would block any change.</summary>
    private static ChangePlan? Plan(string old, string next)
    {
        var before = RiskPage.Compile("old.yml", old);
        var after = RiskPage.Compile("new.yml", next);
        return before.HasErrors || after.HasErrors ? null : Planner.CreatePlan(before, after);
    }

    /// <summary>All green verdicts count as one.</summary>
    private static Verdict GetVerdict(ChangePlan plan) => PlanText.IsRoutine(plan) ? Verdict.Safe : plan.Verdict;

    private static List<Example> ReadExamples()
    {
        IEnumerable<Example> all =
        [
            .. from name in Cases.All("plan")
            let change = Cases.Change("plan", name)
            select new Example($"case {name}", change.Old, change.New),
            .. from rule in RiskCatalog.All.Keys
            let page = RiskPage.Of(rule)
            select new Example($"page {rule}", page.Old, page.New),
            .. VerdictCase.All.Values.Select(one => new Example(one.Name, one.Old, one.New)),
        ];
        return
        [
            .. from example in Sample.Choose(all, one => one.Name, oneIn: TriesAll ? 1 : 5)
            let old = InventoryJson.Parse(example.Old).ToYaml()
            let next = InventoryJson.Parse(example.New).ToYaml()
            let plan = Plan(old, next)
            where plan is not null
            let harmfulEdits = LawEdits.ListHarmful(old, next, plan)
            select new Example(example.Name, old, next, GetVerdict(plan)) { HarmfulEdits = harmfulEdits },
        ];
    }

    private sealed record Example(string Name, string Old, string New, Verdict Verdict = Verdict.Safe)
    {
        /// <summary>The edits that would make it another change, so that no law applies.</summary>
        public List<Action<JsonObject>> HarmfulEdits { get; init; } = [];
    }
}
