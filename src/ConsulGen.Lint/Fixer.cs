namespace ConsulGen.Lint;

/// <summary>Applies exact fixes and changes nothing else. It skips a fix that causes new errors.</summary>
public sealed class Fixer
{
    private readonly string _defaultName;
    private readonly HashSet<FixId> _refused = [];

    private Fixer(string defaultName) => _defaultName = defaultName;

    /// <summary>Identifies a fix in any state of the file. A fix that moves to another line is tried again.</summary>
    private readonly record struct FixId(string Path, int Line, string Before, string After);

    /// <summary>The files with the number of fixes in each, and their findings.</summary>
    private sealed record State(ImmutableArray<(SourceText Source, int Count)> Files, ImmutableArray<Finding> Findings)
    {
        public HashSet<(string Rule, string Message)> Errors { get; } =
        [.. Findings.Where(f => f.Severity == Severity.Error).Select(f => (f.Rule, f.Shared ?? f.Message))];
    }

    /// <summary>The fixed files in their order, with the number of fixes in each.</summary>
    public static ImmutableArray<(SourceText Source, int Count)> Run(
        IReadOnlyList<SourceText> sources,
        string defaultName
    )
    {
        var fixer = new Fixer(defaultName);
        var state = fixer.Lint([.. sources.Select(s => (s, 0))]);
        for (var pass = 0; pass < YamlReader.MaxDepth && fixer.Fixes(state) is { Count: > 0 } fixes; pass++)
        {
            var refused = fixer._refused.Count;
            var next = fixer.Try(state, fixes, [.. fixes]);
            if (next.Files.SequenceEqual(state.Files) && refused == fixer._refused.Count)
                break;
            state = next;
        }

        return state.Files;
    }

    /// <summary>Applies the fixes that cause no error. The others aren't tried again.</summary>
    /// <param name="waiting">These fixes, and those to try afterwards.</param>
    private State Try(State state, List<FixId> ids, HashSet<FixId> waiting)
    {
        var all = FixAll(ApplyFixes(state, [.. ids]), waiting);
        if (all.Errors.IsSubsetOf(state.Errors))
            return all;
        if (ids.Count == 1)
        {
            _refused.Add(ids[0]);
            return state;
        }

        var half = ids.Count / 2;
        var first = Try(state, ids[..half], waiting);
        return Try(first, ids[half..], waiting);
    }

    /// <summary>Repeats until nothing is left to fix, because fixing a key can reveal problems below it.</summary>
    private State FixAll(State state, HashSet<FixId> waiting)
    {
        for (var pass = 0; pass < YamlReader.MaxDepth; pass++)
        {
            if (Fixes(state).FindAll(p => !waiting.Contains(p)) is not { Count: > 0 } fixes)
                break;
            var next = ApplyFixes(state, [.. fixes]);
            if (next.Files.SequenceEqual(state.Files))
                break;
            state = next;
        }

        return state;
    }

    private State ApplyFixes(State state, HashSet<FixId> ids)
    {
        var findings = state.Findings.Where(f => f.Fix is { } fix && ids.Contains(IdOf(fix))).ToList();
        return Lint([
            .. state.Files.Select(f =>
                ConsulGen.Lint.Fixes.Apply(f.Source, findings) is var (source, count) ? (source, f.Count + count) : f
            ),
        ]);
    }

    private List<FixId> Fixes(State state) =>
        [
            .. state
                .Findings.Select(f => f.Fix)
                .OfType<Fix>()
                .Select(IdOf)
                .Distinct()
                .Where(p => !_refused.Contains(p)),
        ];

    private State Lint(ImmutableArray<(SourceText Source, int Count)> files) =>
        new(files, Compilation.Run([.. files.Select(f => f.Source)], _defaultName).Findings);

    private static FixId IdOf(Fix fix) => new(fix.Span.Source?.Path ?? "", fix.Span.Line, fix.Span.Text, fix.Text);
}
