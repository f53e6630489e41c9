using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// Changes the inventory's <c>gossip</c>, <c>tls</c> or <c>acl</c> block for a phase, on all levels that have it.
/// </summary>
internal sealed partial class SecurityBlockEdit
{
    private readonly List<(Level Level, MapValue Block)> _written;

    private SecurityBlockEdit(List<(Level Level, MapValue Block)> written) => _written = written;

    /// <param name="name">The block's key.</param>
    public static SecurityBlockEdit Read(CompiledInventory inventory, string name) =>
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
                {
                    var firstToken = tokens.Entries.MinBy(e => (e.KeySpan.Line, e.KeySpan.Column))!;
                    edits.Add(new DeclaredKey(level, tokens, "tokens", firstToken).InsertBefore(token, "null"));
                }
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

        // The block is `true`, starts with a brace on this line, or has its keys on the following lines.
        var at = line.IndexOf(':', span.Column - 1 + span.Length) + 1;
        if (at > 0)
            at += SpaceAndAnchor().Match(line[at..]).Length;
        if (at > 0 && line.AsSpan(at).StartsWith("true", StringComparison.OrdinalIgnoreCase))
            return new Fix(span with { Column = at + 1, Length = "true".Length }, $"{{ {string.Join(", ", keys)} }}");
        // The block lacks the policies and other objects of `acl`, so only the text shows whether it has keys.
        if (at > 0 && at < line.Length && line[at] == '{')
        {
            var isEmpty = line.AsSpan(at + 1).TrimStart().StartsWith("}", StringComparison.Ordinal);
            var text = $" {string.Join(", ", keys)}{(isEmpty ? " " : ",")}";
            return new Fix(span with { Column = at + 2, Length = 0 }, text);
        }

        for (var number = span.Line + 1; number <= source.LineCount; number++)
        {
            var content = source.Line(number).TrimStart();
            if (content is "" or ['#', ..])
                continue;
            var indent = source.Line(number)[..^content.Length];
            if (indent.Length < span.Column || content[0] == '{')
                return null;
            var firstKey = span with { Line = number, Column = indent.Length + 1, Length = 0 };
            return new Fix(firstKey, string.Concat(keys.Select(key => $"{key}\n{indent}")));
        }

        return null;
    }
}
