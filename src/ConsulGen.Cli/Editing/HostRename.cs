namespace ConsulGen.Cli;

/// <summary>Renames a host everywhere in the inventory.</summary>
internal static class HostRename
{
    /// <summary>Why the word can't be renamed. Null if it can.</summary>
    public static string? FindProblem(CursorPosition? place) =>
        place is not { IsKey: true, Path: [.., "hosts"] } ? "You can only rename a key below `hosts`."
        : HostRange.Parse(place.Name) is not null ? $"{place.Name} is a range. You can only rename a single host."
        : null;

    /// <summary>Why a host can't have this name. Null if it can.</summary>
    public static string? FindProblem(InventoryView view, string name) =>
        !NamePatterns.IsNode(name) ? $"`{name}` is not a valid host name. {NamePatterns.NodeHelp}"
        : view.Hosts.Any(h => h.Name == name) ? $"The host {name} already exists."
        : null;

    public static IEnumerable<(SourceSpan Span, string Text)> Edits(
        InventoryView view,
        CursorPosition place,
        string name
    )
    {
        var old = place.Name;
        var (before, after) = ($"${{hosts.{old}.address}}", $"${{hosts.{name}.address}}");
        var risks = view.Entries([])
            .Where(e => e.Key.Text == "risks")
            .SelectMany(e => InventoryView.Scalars(e.Value))
            .ToHashSet();
        foreach (var scalar in view.Scalars())
            if (scalar.Span == place.Word || (scalar.Text == old && risks.Contains(scalar)))
            {
                if (Fix.Word(scalar.Span, old, name) is { } fix)
                    yield return (fix.Span, fix.Text);
            }
            else if (scalar.Span.Text is var text && text.Contains(before, StringComparison.Ordinal))
            {
                yield return (scalar.Span, text.Replace(before, after, StringComparison.Ordinal));
            }
    }
}
