namespace ConsulGen.Cli;

/// <summary>Finds the definition of a secret, trait, variable or host, or the level that sets a value.</summary>
internal static partial class Definitions
{
    public static IEnumerable<SourceSpan> Find(InventoryView view, CursorPosition place)
    {
        var path = place.FullPath;
        var named = place.IsKey
            ? []
            : path switch
            {
                [.., "secret"] => Key(view, "secrets", place.Name),
                [.., "traits", CursorPosition.Item] => Key(view, "traits", place.Name),
                [.., "port_set"] => Key(view, "port_sets", place.Name),
                _ => Placeholder()
                    .Matches(place.Word.Text)
                    .Select(m =>
                        m.Groups["host"] is { Success: true } host
                            ? view.Hosts.FirstOrDefault(h => h.Name == host.Value)?.Span ?? SourceSpan.None
                            : view.Nearest(path, "vars", m.Groups["var"].Value)
                    ),
            };
        var places = named.Where(s => s.Exists).Distinct().ToList();
        if (places.Count > 0)
            return places;
        return view.HostsAt(path)
            .Select(h => InventoryView.Effective(h, path)?.Span ?? SourceSpan.None)
            .Where(s => s.Exists)
            .Distinct();
    }

    private static IEnumerable<SourceSpan> Key(InventoryView view, string mapping, string name) =>
        view.Entries([mapping]).Where(e => e.Key.Text == name).Select(e => e.Key.Span);

    [GeneratedRegex(@"\$\{(?:vars\.(?<var>[^.}]+)|hosts\.(?<host>[^}]+)\.address)")]
    private static partial Regex Placeholder();
}
