namespace ConsulGen.Presentation;

/// <summary>
/// The text next to the cursor: the effective values of hosts with their origin, and the meaning of the key.
/// </summary>
public static class HoverText
{
    /// <summary>The largest number of different values, because each host can have its own.</summary>
    private const int MaxLines = 5;

    /// <summary>Null where there is nothing to say.</summary>
    /// <param name="view">Null if the inventory could never be read.</param>
    /// <param name="file">The name of the file that is edited, without its directory.</param>
    /// <param name="findings">Of that file.</param>
    public static string? Create(InventoryView? view, string file, IEnumerable<Finding> findings, CursorPosition place)
    {
        if (place.Word.Length == 0)
            return null;
        var path = place.FullPath;
        var lines =
            view is null ? []
            : path is [.., "hosts", _] ? Hosts(view, path)
            : Values(view, path, file);
        var text = string.Join("\n", LimitLines([.. lines]).Concat(Meaning(path)).Concat(Rules(findings, place)));
        return text.Length > 0 ? text : null;
    }

    /// <summary>The pages of rules that report something here. The editor shows their messages itself.</summary>
    private static IEnumerable<string> Rules(IEnumerable<Finding> findings, CursorPosition place) =>
        findings
            .Where(f => f.Span == place.Word)
            .Select(f => f.Rule)
            .Distinct()
            .Select(rule => "\n" + RuleCatalog.Page(rule)?.Split("\n## Bad\n")[0]);

    private static IEnumerable<string> LimitLines(List<string> lines) =>
        lines.Count <= MaxLines ? lines : lines.Take(MaxLines - 1).Append($"- and {lines.Count - MaxLines + 1} more");

    private static IEnumerable<string> Hosts(InventoryView view, ImmutableArray<string> path) =>
        view.HostsAt(path)
            .Select(h =>
                $"- {Markdown.Code(h.Name)}: "
                + $"{(h is Agent agent ? $"{agent.Role}, Consul {agent.Version}" : "load balancer")}, "
                + Markdown.Code(h.Address)
            );

    /// <param name="file">The name of the current file.</param>
    private static IEnumerable<string> Values(InventoryView view, ImmutableArray<string> path, string file)
    {
        var text = new ValueText(view.Compilation);
        return view.HostsAt(path)
            .Select(h => (Host: h.Name, Value: InventoryView.Effective(h, path)))
            .Where(h => h.Value is not null)
            .GroupBy(h => (Text: text.Format(h.Value!), From: OriginText.Describe(new HostValue("", h.Value!))))
            .Select(g =>
            {
                var from = g.Key.From[Math.Max(0, g.Key.From.IndexOf(file + ":", StringComparison.Ordinal))..];
                return $"- {Markdown.Code(g.Key.Text.Truncate())} on "
                    + $"{Markdown.Code(HostNames.Short(g.Select(h => h.Host)))}, {Markdown.Code(from)}";
            });
    }

    private static IEnumerable<string> Meaning(ImmutableArray<string> path)
    {
        if (InventoryView.AgentKeyAt(path).Key is { } key)
        {
            using var page = new StringWriter { NewLine = "\n" };
            KeyPage.Write(key, page);
            yield return "\n" + page;
        }
        else if (SchemaNode.At(path)?.Description is { } description)
        {
            yield return "\n" + description;
        }
    }
}
