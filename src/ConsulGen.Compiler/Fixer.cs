using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Compiler;

/// <summary>Applies exact fixes and changes nothing else. It skips a fix that causes new errors.</summary>
public sealed class Fixer
{
    private readonly HashSet<FixId> _refused = [];

    private Fixer() { }

    /// <summary>Identifies a fix in any state of the file. A fix that moves to another line is tried again.</summary>
    private readonly record struct FixId(string Path, int Line, string Before, string After);

    /// <param name="Counts">The number of fixes so far, by path.</param>
    private sealed record State(Compilation Inventory, ImmutableDictionary<string, int> Counts)
    {
        private List<Finding> Errors { get; } = [.. Inventory.Findings.Where(f => f.Severity == Severity.Error)];

        /// <summary>
        /// Whether it has an error that an earlier state lacks. A fix moves lines, so errors are known by the text at
        /// their position. If a fix rewrites that text, an error without a fix of its own is known by its condition.
        /// </summary>
        public bool AddsErrorsTo(State earlier)
        {
            var gone = earlier.Errors.ExceptBy(Errors.Select(Identify), Identify).Where(error => error.Fix is null);
            var rewritten = gone.Select(error => error.IdentifyAt("")).ToHashSet();
            var added = Errors.ExceptBy(earlier.Errors.Select(Identify), Identify);
            return added.Any(error => !rewritten.Contains(error.IdentifyAt("")));

            static FindingIdentity Identify(Finding error) => error.IdentifyAt(error.Span.Text);
        }
    }

    /// <summary>The files of the inventory, with the number of fixes in each.</summary>
    public static ImmutableArray<(SourceText Source, int Count)> Run(Compilation inventory)
    {
        var fixer = new Fixer();
        var state = FixCharacters(new State(inventory, []));
        for (var pass = 0; pass < YamlReader.MaxDepth; pass++)
        {
            var fixes = fixer.ListFixes(state);
            if (fixes.Count == 0)
                break;
            var refused = fixer._refused.Count;
            var next = fixer.ApplyHarmless(state, fixes, [.. fixes]);
            if (ReferenceEquals(next, state) && refused == fixer._refused.Count)
                break;
            state = next;
        }

        return [.. state.Inventory.Files.Select(file => (file, state.Counts.GetValueOrDefault(file.Path)))];
    }

    /// <summary>Comes first, and whatever follows, because the errors behind wrong syntax are no new ones.</summary>
    private static State FixCharacters(State state)
    {
        // A base is read only after the file that extends it.
        for (var pass = 0; pass < YamlReader.MaxDepth; pass++)
        {
            var pasted = state.Inventory.Findings.Where(f => f is { Rule: PastedCharacters.Rule, Fix: not null });
            if (!pasted.Any())
                break;
            state = ApplyFixes(state, [.. pasted.Select(finding => IdOf(finding.Fix!))]);
        }

        return state;
    }

    /// <summary>
    /// Applies the fixes together. If that causes a new error, it tries each half on its own, until it has found the
    /// harmful fixes. Those are refused, and aren't tried again.
    /// </summary>
    /// <param name="waiting">These fixes, and those to try afterwards.</param>
    private State ApplyHarmless(State state, List<FixId> ids, HashSet<FixId> waiting)
    {
        var all = FixAll(ApplyFixes(state, [.. ids]), waiting);
        if (!all.AddsErrorsTo(state))
            return all;
        if (ids.Count == 1)
        {
            _refused.Add(ids[0]);
            return state;
        }

        var half = ids.Count / 2;
        var first = ApplyHarmless(state, ids[..half], waiting);
        return ApplyHarmless(first, ids[half..], waiting);
    }

    /// <summary>Repeats until nothing is left to fix, because fixing a key can reveal problems below it.</summary>
    private State FixAll(State state, HashSet<FixId> waiting)
    {
        for (var pass = 0; pass < YamlReader.MaxDepth; pass++)
        {
            var fixes = ListFixes(state).FindAll(id => !waiting.Contains(id));
            if (fixes.Count == 0)
                break;
            var next = ApplyFixes(state, [.. fixes]);
            if (ReferenceEquals(next, state))
                break;
            state = next;
        }

        return state;
    }

    private static State ApplyFixes(State state, HashSet<FixId> ids)
    {
        var findings = state.Inventory.Findings.Where(f => f.Fix is { } fix && ids.Contains(IdOf(fix))).ToList();
        if (findings.Count == 0)
            return state;
        var counts = state.Counts.ToBuilder();
        var edited = state.Inventory.Edit(file =>
        {
            var (source, count) = Fixes.Apply(file, findings);
            counts[file.Path] = counts.GetValueOrDefault(file.Path) + count;
            return source;
        });
        return new State(edited, counts.ToImmutable());
    }

    /// <summary>The fixes that the findings offer, without the refused ones.</summary>
    private List<FixId> ListFixes(State state)
    {
        var fixes = state.Inventory.Findings.Select(finding => finding.Fix).OfType<Fix>();
        return [.. fixes.Select(IdOf).Except(_refused)];
    }

    private static FixId IdOf(Fix fix) => new(fix.Span.Source?.Path ?? "", fix.Span.Line, fix.Span.Text, fix.Text);
}
