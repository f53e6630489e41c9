using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>Applies fixes to a file.</summary>
public static class Fixes
{
    /// <summary>
    /// Returns the changed text and the number of fixes for this file. If fixes overlap, only the first is applied.
    /// </summary>
    public static (SourceText Source, int Count) Apply(SourceText source, IEnumerable<Finding> findings)
    {
        var fixes = SelectApplicable(source, findings.Select(f => f.Fix).OfType<Fix>());
        return (Apply(source, fixes), fixes.Count);
    }

    /// <inheritdoc cref="Apply(SourceText, IEnumerable{Finding})"/>
    public static SourceText Apply(SourceText source, IEnumerable<Fix> fixes) =>
        Apply(source, SelectApplicable(source, fixes));

    private static SourceText Apply(SourceText source, List<Fix> fixes)
    {
        if (fixes.Count == 0)
            return source;
        var text = new StringBuilder(source.Text.Length);
        var done = 0;
        foreach (var fix in fixes)
        {
            var start = Start(source, fix);
            text.Append(source.Text, done, start - done).Append(fix.Text);
            done = start + fix.Span.Length;
        }

        return source.WithText(text.Append(source.Text, done, source.Text.Length - done).ToString());
    }

    /// <summary>The fixes for this file in source order, without those that overlap an earlier fix.</summary>
    private static List<Fix> SelectApplicable(SourceText source, IEnumerable<Fix> fixes)
    {
        var taken = new List<Fix>();
        var done = 0;
        var ownFixes = fixes.Where(fix => ReferenceEquals(fix.Span.Source, source)).Distinct();
        foreach (var fix in ownFixes.OrderBy(fix => fix.Span, SourceOrder.Instance))
        {
            if (Start(source, fix) < done)
                continue;
            taken.Add(fix);
            done = Start(source, fix) + fix.Span.Length;
        }

        return taken;
    }

    private static int Start(SourceText source, Fix fix) => source.IndexOf(fix.Span.Line, fix.Span.Column);
}
