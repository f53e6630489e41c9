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
    public static IEnumerable<DeclaredKey> At(Compilation inventory, string path)
    {
        var keys = path.Split('.');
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
    public static IEnumerable<DeclaredKey> FindInServices(Compilation inventory, string key)
    {
        foreach (var level in Levels(inventory))
            foreach (var service in level.Settings.Map("services").Entries)
                if (service.Value is MapValue map && map.Find(key) is { Value: not null } entry)
                    yield return new DeclaredKey(level, map, $"services.{service.Key}.{key}", entry);
    }

    /// <summary>All levels with hosts and their parents, without duplicates.</summary>
    public static IEnumerable<Level> Levels(Compilation inventory)
    {
        var seen = new HashSet<Level>(ReferenceEqualityComparer.Instance);
        foreach (var host in inventory.Inventory?.Datacenters.SelectMany(d => d.Hosts) ?? [])
            for (var level = host.Level; level is not null && seen.Add(level); level = level.Parent)
                yield return level;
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

/// <summary>
/// Changes the inventory's <c>gossip</c>, <c>tls</c> or <c>acl</c> block for a phase, on all levels that have it.
/// </summary>
internal sealed partial class SecurityBlockEdit
{
    private readonly List<(Level Level, MapValue Block)> _written;

    private SecurityBlockEdit(List<(Level Level, MapValue Block)> written) => _written = written;

    /// <param name="name">The block's key.</param>
    public static SecurityBlockEdit Read(Compilation inventory, string name) =>
        new([
            .. DeclaredKeys
                .Levels(inventory)
                .Where(level => level.Settings[name] is MapValue)
                .Select(level => (level, level.Settings.Map(name))),
        ]);

    public bool IsWritten => _written.Count > 0;

    /// <summary>The keys at a path of the block, on all levels.</summary>
    public IEnumerable<DeclaredKey> At(params string[] path)
    {
        foreach (var (level, block) in _written)
        {
            var map = block;
            foreach (var key in path[..^1])
                map = map.Map(key);
            if (map.Find(path[^1]) is { Value: not null } entry)
                yield return new DeclaredKey(level, map, string.Join('.', path), entry);
        }
    }

    /// <summary>Why <see cref="Set"/> returned null, and what to do instead.</summary>
    /// <param name="name">The block's key.</param>
    public string ExplainFailure(string name, string key) =>
        At(key).Any(k => k.Change("") is null)
            ? $"`{key}` of `{name}` is not a plain value. Write it out."
            : $"Can't add a key to `{name}`. Write it in braces on one line.";

    /// <summary>Sets a key in all blocks. Null if an existing value can't be changed.</summary>
    /// <param name="token">A key of <c>tokens</c> that must be null if the inventory doesn't set it.</param>
    public List<Fix>? Set(string key, string word, string? token = null)
    {
        var edits = new List<Fix>();
        foreach (var (level, block) in _written)
        {
            var missing = new List<string>();
            if (block.Find(key) is { Value: not null } entry)
            {
                if (new DeclaredKey(level, block, key, entry).Change(word) is not { } change)
                    return null;
                edits.Add(change);
            }
            else if (!InheritsBlock(level))
            {
                missing.Add($"{key}: {word}");
            }

            var tokens = block.Map("tokens");
            if (token is not null && !InheritsBlock(level) && tokens[token] is null)
            {
                if (block.Find("tokens") is not { Value: not null } tokensEntry)
                    missing.Add($"tokens: {{ {token}: null }}");
                else if (tokens.IsEmpty && FillEmptyBlock(tokensEntry, $"{token}: null") is { } filled)
                    edits.Add(filled);
                else if (tokens.IsEmpty)
                    return null;
                else
                    edits.Add(
                        new DeclaredKey(
                            level,
                            tokens,
                            "tokens",
                            tokens.Entries.MinBy(e => (e.KeySpan.Line, e.KeySpan.Column))!
                        ).InsertBefore(token, "null")
                    );
            }

            if (missing.Count == 0)
                continue;
            if (PrependKeys(block, missing) is not { } first)
                return null;
            edits.Add(first);
        }

        return edits;
    }

    private bool InheritsBlock(Level level)
    {
        for (var above = level.Parent; above is not null; above = above.Parent)
            if (_written.Exists(w => ReferenceEquals(w.Level, above)))
                return true;
        return false;
    }

    /// <summary>Fills an empty block with one key. Null if it has several lines.</summary>
    private static Fix? FillEmptyBlock(Entry entry, string key)
    {
        if (entry.KeySpan is not { Source: { } source } span)
            return null;
        var line = source.Line(span.Line);
        var start = line.IndexOf(':', span.Column - 1 + span.Length) + 1;
        var nothing = EmptyBlock().Match(line[start..]);
        return nothing.Success
            ? new Fix(span with { Column = start + 1, Length = nothing.Length }, $" {{ {key} }}")
            : null;
    }

    [GeneratedRegex(@"^(\s*(\{\s*\}|null|~))?(?=\s*([,}]|$)|\s+#)", RegexOptions.CultureInvariant)]
    private static partial Regex EmptyBlock();

    [GeneratedRegex(@"^ *(&\S+ *)?")]
    private static partial Regex SpaceAndAnchor();

    /// <summary>Adds keys at the start of a block, in block or flow style.</summary>
    private static Fix? PrependKeys(MapValue block, List<string> keys)
    {
        if (block.Span is not { Source: { } source } span)
            return null;
        var line = source.Line(span.Line);
        var at = line.IndexOf(':', span.Column - 1 + span.Length) + 1;
        if (at > 0)
            at += SpaceAndAnchor().Match(line[at..]).Length;
        if (at > 0 && line.AsSpan(at).StartsWith("true", StringComparison.OrdinalIgnoreCase))
            return new Fix(span with { Column = at + 1, Length = "true".Length }, $"{{ {string.Join(", ", keys)} }}");
        if (at > 0 && at < line.Length && line[at] == '{')
            return new Fix(
                span with
                {
                    Column = at + 2,
                    Length = 0,
                },
                block.IsEmpty ? $" {string.Join(", ", keys)} " : $" {string.Join(", ", keys)},"
            );
        var own = block.Entries.Select(e => e.KeySpan).Where(s => ReferenceEquals(s.Source, source)).ToList();
        if (own.Count == 0)
            return null;
        var first = own.MinBy(s => (s.Line, s.Column));
        var indent = source.Line(first.Line)[..(first.Column - 1)];
        return string.IsNullOrWhiteSpace(indent)
            ? new Fix(first with { Length = 0 }, string.Concat(keys.Select(k => $"{k}\n{indent}")))
            : null;
    }
}
