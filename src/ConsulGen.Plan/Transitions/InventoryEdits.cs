using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>A key of <c>agent</c> on one level of an inventory, which a phase can change.</summary>
/// <param name="Map">The map that contains it.</param>
/// <param name="Path">Such as <c>acl.default_policy</c>.</param>
internal readonly record struct DeclaredKey(Level Level, MapValue Map, string Path, Entry Entry)
{
    public Value Value => Entry.Value;

    /// <summary>Whether it is the same key on the same level of another inventory.</summary>
    public bool IsSame(DeclaredKey other) => Path == other.Path && Level.Label == other.Level.Label;

    /// <summary>Replaces a plain scalar. Null if the file contains the value in another form.</summary>
    public Fix? Change(string to) =>
        Value is ScalarValue { HasPlaceholders: false } scalar ? Fix.Word(scalar.Span, scalar.Text, to) : null;

    /// <summary>Adds a key before this one, in block or flow style.</summary>
    public Fix InsertBefore(string key, string value)
    {
        var span = Entry.KeySpan;
        var start = span.Source?.Line(span.Line)[..(span.Column - 1)] ?? "";
        // A map that is merged from several files has the position in the first one.
        var isFlow = ReferenceEquals(Map.Span.Source, span.Source) && (Map.Span with { Length = 1 }).Text == "{";
        var between = !isFlow && string.IsNullOrWhiteSpace(start) ? "\n" + start : ", ";
        return new Fix(span with { Length = 0 }, $"{key}: {value}{between}");
    }
}

/// <summary>Finds keys on all levels of an inventory.</summary>
internal static class DeclaredKeys
{
    /// <summary>The keys of <c>agent</c> at a path.</summary>
    public static IEnumerable<DeclaredKey> At(CompiledInventory inventory, string path)
    {
        var keys = new KeyPath(path).Names;
        foreach (var level in Levels(inventory))
        {
            var map = level.Settings.Map("agent");
            foreach (var key in keys[..^1])
                map = map.Map(key);
            if (map.Find(keys[^1]) is { Value: not null } entry)
                yield return new DeclaredKey(level, map, path, entry);
        }
    }

    /// <summary>The keys of services.</summary>
    public static IEnumerable<DeclaredKey> FindInServices(CompiledInventory inventory, string key)
    {
        foreach (var level in Levels(inventory))
            foreach (var service in level.Settings.Map("services").Entries)
                if (service.Value is MapValue map && map.Find(key) is { Value: not null } entry)
                    yield return new DeclaredKey(level, map, $"services.{service.Key}.{key}", entry);
    }

    /// <summary>All levels with hosts and their parents, without duplicates.</summary>
    public static IEnumerable<Level> Levels(CompiledInventory inventory)
    {
        var hosts = inventory.Inventory.Datacenters.SelectMany(d => d.Hosts);
        var levels = hosts.Select(host => host.Level).Distinct<Level>(ReferenceEqualityComparer.Instance);
        return levels.SelectMany(ListWithParents).Distinct<Level>(ReferenceEqualityComparer.Instance);

        static IEnumerable<Level> ListWithParents(Level first)
        {
            for (var level = first; level is not null; level = level.Parent)
                yield return level;
        }
    }
}

/// <summary>
/// Removes a key without changing other lines. In block style, its lines become comments. In flow style, its value
/// becomes null, which also removes inherited values.
/// </summary>
internal static class KeyRemoval
{
    /// <param name="map">The map that contains the entry.</param>
    /// <param name="leavesNull">Whether to write null in block style too, so that nothing is inherited.</param>
    /// <returns>Null if the value has several lines in flow style.</returns>
    public static ImmutableArray<Fix>? Create(MapValue map, Entry entry, bool leavesNull = false)
    {
        if (entry.KeySpan is not { Source: { } source } key)
            return null;
        var isFlow = ReferenceEquals(map.Span.Source, source) && (map.Span with { Length = 1 }).Text == "{";
        var beforeKey = source.Line(key.Line)[..(key.Column - 1)];
        if (isFlow || !string.IsNullOrWhiteSpace(beforeKey))
            return SetToNull(source, entry) is { } fix ? [fix] : null;
        var comments = new List<Fix>();
        foreach (var line in Lines(source, key))
        {
            var text = comments.Count == 0 && leavesNull ? $"{entry.Key}: null\n{beforeKey}# " : "# ";
            comments.Add(new Fix(key with { Line = line, Length = 0 }, text));
        }

        return [.. comments];
    }

    /// <summary>The line of the key and all lines with more indentation.</summary>
    private static IEnumerable<int> Lines(SourceText source, SourceSpan key)
    {
        yield return key.Line;
        for (var line = key.Line + 1; line <= source.LineCount; line++)
        {
            var text = source.Line(line);
            if (string.IsNullOrWhiteSpace(text))
                continue;
            if (text.Length - text.TrimStart(' ').Length < key.Column)
                yield break;
            yield return line;
        }
    }

    private static Fix? SetToNull(SourceText source, Entry entry)
    {
        var span = entry.KeySpan;
        var line = source.Line(span.Line);
        var start = span.Column - 1 + span.Length;
        // The position of a secret is its name, so the value starts after the colon.
        start = line.IndexOf(':', start) + 1;
        if (start == 0)
            return null;
        while (start < line.Length && line[start] == ' ')
            start++;

        // The value ends at the first comma or closing bracket that is outside quotes and nested brackets.
        var depth = 0;
        var quote = '\0';
        for (var i = start; i < line.Length; i++)
        {
            var c = line[i];
            if (quote != '\0')
                quote = c == quote ? '\0' : quote;
            else if (c is '"' or '\'')
                quote = c;
            else if (c is '{' or '[')
                depth++;
            else if (depth > 0)
                depth -= c is '}' or ']' ? 1 : 0;
            else if (c is ',' or '}' or ']')
                return new Fix(span with { Column = start + 1, Length = line[..i].TrimEnd().Length - start }, "null");
        }

        return null;
    }
}
