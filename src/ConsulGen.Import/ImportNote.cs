using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>A message about an import. Equal messages for several hosts are combined.</summary>
/// <param name="Finding">The message at its first position.</param>
/// <param name="Others">The number of other positions.</param>
public sealed record ImportNote(Finding Finding, int Others)
{
    /// <summary>Further notes are only on standard error.</summary>
    private const int MaxInComment = 30;

    private const int MaxNotes = 4 * Limits.Findings;

    private static readonly Comparer<Finding> FindingOrder = Comparer<Finding>.Create(Finding.Compare);

    /// <summary>The other files with the same message.</summary>
    public ImmutableArray<string> OtherFiles { get; private init; } = [];

    /// <summary>Makes one note of all findings that differ only in their position.</summary>
    public static ImmutableArray<ImportNote> FromFindings(FindingBag findings)
    {
        var notes = findings
            .Findings.Select(f => f with { Severity = ImportRules.SeverityOf(f.Rule) })
            .GroupBy(f => (f.Rule, f.Message, f.Help))
            .Select(Combine)
            .ToList();
        if ((notes.ElementAtOrDefault(MaxNotes)?.Finding ?? findings.FirstOmitted) is { } omitted)
            notes = [.. notes.Take(MaxNotes), new ImportNote(TooManyNotes(omitted), 0)];
        return [.. notes.OrderBy(note => note.Finding, FindingOrder)];
    }

    private static ImportNote Combine(IEnumerable<Finding> equalFindings)
    {
        var sorted = equalFindings.Order(FindingOrder).ToList();
        var spans = sorted.Select(finding => finding.Span).Distinct().ToList();
        return new ImportNote(sorted[0], spans.Count - 1)
        {
            OtherFiles = [.. sorted.Select(finding => finding.Span.Path).Distinct(StringComparer.Ordinal).Skip(1)],
        };
    }

    /// <summary>The notes that didn't fit can include to-dos, so this one stops the build.</summary>
    private static Finding TooManyNotes(Finding firstLeftOut) =>
        firstLeftOut with
        {
            Rule = ImportRules.Todo,
            Severity = Severity.Warning,
            Message = "Import has too many notes, and left out the rest.",
            Help = "Import fewer files at a time.",
        };

    /// <summary>The notes as a comment at the start of the inventory.</summary>
    public static string Comment(ImmutableArray<ImportNote> notes)
    {
        var todos = notes
            .Where(n => ImportRules.IsTodo(n.Finding.Rule) || n.Finding.Severity == Severity.Error)
            .ToList();
        var toCheck = notes
            .Except(todos)
            .Where(n => n.Finding.Rule is not (ImportRules.Secret or ImportRules.SetHere or ImportRules.OtherFile))
            .ToList();
        var text = new StringBuilder().Line(
            "Imported by consulgen." + (todos.Count > 0 ? " Before you build, resolve and delete each to-do:" : "")
        );
        foreach (var todo in todos)
            text.Line(SafeText.Sanitize($"{TodoComments.Mark} {todo.Text} {todo.Finding.Help}".TrimEnd()));
        if (toCheck.Count > 0)
            text.Line("To check:");
        foreach (var note in toCheck.Take(MaxInComment))
            text.Line("- " + SafeText.Sanitize(note.Text));
        if (toCheck.Count > MaxInComment)
            text.Line($"- and {toCheck.Count - MaxInComment} more. Run consulgen import again to see them.");
        return text.ToString();
    }

    /// <summary>
    /// The start of the note's line, such as <c>old/server1.json:3:5 and 2 other places: </c>. Empty without a
    /// position.
    /// </summary>
    public string Position
    {
        get
        {
            var span = Finding.Span;
            if (!span.Exists)
                return "";
            var place = $"{span.Path}:{span.Line}:{span.Column}";
            return Others == 0 ? place + ": " : $"{place} and {Quantity.Format(Others, "other place")}: ";
        }
    }

    private string Text => Position + Finding.Message;
}
