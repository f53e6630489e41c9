using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Remembers what a report has shown for its earlier inventories, so that the change of a shared file appears once.
/// </summary>
internal sealed class Repetitions
{
    /// <summary>The first inventory that had each item, by the item's text.</summary>
    private readonly Dictionary<string, string> _firstInventories = [];

    /// <summary>Splits a plan into the parts that the report must show, and a note about the others.</summary>
    /// <param name="inventory">The path of the plan's inventory.</param>
    public PlanParts SelectNewParts(ChangePlan plan, string inventory)
    {
        var earlier = new List<string>();
        var counts = new List<string>();
        var findings = KeepNew(PlanText.Findings(plan), "finding", DescribeFinding);
        var unjudged = KeepNew(plan.Unchecked, "unchecked part", DescribeUnchecked);
        var changes = KeepNew(plan.Changes, "change", DescribeChange);
        var paths = Sentences.List(earlier.Select(path => $"`{path}`"));
        return new PlanParts([.. findings], unjudged, changes)
        {
            Notes = counts.Count == 0 ? [] : [$"It shares {Sentences.List(counts)} with {paths}, as shown above."],
        };

        ImmutableArray<T> KeepNew<T>(IEnumerable<T> items, string noun, Func<T, string> describe)
        {
            var byFirst = items.ToLookup(item => _firstInventories.GetOrAdd(describe(item), _ => inventory));
            var repeated = byFirst.Where(group => group.Key != inventory).ToList();
            earlier.AddRange(repeated.Select(group => group.Key));
            if (repeated.Count > 0)
                counts.Add(Quantity.Format(repeated.Sum(group => group.Count()), noun));
            return [.. byFirst[inventory]];
        }

        static string DescribeFinding(PlanFinding one) =>
            $"{one.Label} {one.Finding.Span.Path}:{one.Finding.Span.Line} {one.Finding.Message} {one.Note}";

        // Each inventory has its own hosts, so their names don't count if a line of a shared file has changed them.
        static string DescribeUnchecked(UncheckedChange one) =>
            one.Span.Exists
                ? Join([$"{one.Span.Path}:{one.Span.Line}", one.Reason, .. one.Lines.Where(line => line[0] != '@')])
                : Join(PlanTextFormat.Describe([one]));

        static string DescribeChange(Change one)
        {
            var isOfHosts = one is { Type: "host", Kind: DifferenceKind.Changed, Details.IsEmpty: false };
            return Join(PlanTextFormat.Describe([isOfHosts ? one with { Title = "" } : one]));
        }

        static string Join(IEnumerable<string> lines) => string.Join('\n', lines);
    }
}

/// <summary>The findings and changes that a format shows for a plan.</summary>
internal sealed record PlanParts(
    List<PlanFinding> Findings,
    ImmutableArray<UncheckedChange> Unchecked,
    ImmutableArray<Change> Changes
)
{
    /// <summary>Sentences about the parts that are left out.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>All parts of a plan.</summary>
    public static PlanParts FromPlan(ChangePlan plan) =>
        new([.. PlanText.Findings(plan)], plan.Unchecked, plan.Changes);
}
