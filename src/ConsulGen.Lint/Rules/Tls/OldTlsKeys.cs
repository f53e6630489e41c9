using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class OldTlsKeys : LintRule
{
    /// <param name="Stanza">The block in <c>tls</c>, such as <c>defaults</c>.</param>
    /// <param name="Value">As YAML that is also valid between braces.</param>
    /// <param name="Old">The key that it replaces. Null if it only keeps the meaning of another setting.</param>
    private sealed record Setting(string Stanza, string Key, string Value, Entry? Old);

    /// <summary>Whether this rule reports the key, because a key in the block <c>tls</c> replaces it.</summary>
    public static bool Covers(AgentKey key) =>
        key.Replacements is [var only] && only.Key.StartsWith("tls.", StringComparison.Ordinal);

    public override void Check(Topology topology, Report report)
    {
        var agents = topology.Agents.DistinctBy(a => (a.DeclaredConfig, a.Version)).ToList();
        // A new key overrides an old one, even if the old one is on a more specific level of the inventory. So a fix
        // keeps the meaning only if the keys of all levels can move.
        var canFix = agents.TrueForAll(CanMoveKeys);
        var levelsWithTlsBlock = agents.Select(a => a.DeclaredConfig["tls"]?.Origin.Level).ToHashSet();
        var levels = agents
            .Where(a => a.Version.Has(Feature.TlsStanza))
            .SelectMany(FindOldKeys)
            .Where(e => e.Value is ScalarValue { Kind: not ScalarKind.Null })
            .DistinctBy(e => e.KeySpan)
            .OrderBy(e => e.KeySpan, SourceOrder.Instance)
            .GroupBy(e => (e.KeySpan.Source, e.Value.Origin.Level));
        foreach (var entries in levels.Select(level => level.ToList()))
        {
            var stanzas = entries.SelectMany(Convert).ToLookup(s => s.Stanza);
            var keys = string.Join(", ", entries.Select(e => $"`{e.Key}`"));
            var newKeys = stanzas.SelectMany(stanza => stanza).Select(one => $"`tls.{one.Stanza}.{one.Key}`");
            var hasBlock = levelsWithTlsBlock.Contains(entries[0].Value.Origin.Level);
            report(
                entries[0].KeySpan,
                $"Consul {Feature.TlsStanza.Since} and later log a warning at each start about {keys}.",
                $"Write this instead, below `agent`: `{FormatInline(stanzas)}`.",
                canFix && !hasBlock ? FixLines(entries, stanzas) ?? FixInline(entries, stanzas) : null,
                fileHelp: $"Move the values into the block `tls`, to {string.Join(", ", newKeys)}."
            );
        }
    }

    private static IEnumerable<Entry> FindOldKeys(Agent agent) =>
        agent.DeclaredConfig.Entries.Where(e => AgentKeys.Instance.Find(e.Key) is { } key && Covers(key));

    private static bool CanMoveKeys(Agent agent) => FindOldKeys(agent).All(entry => CanMove(entry, agent));

    private static bool CanMove(Entry entry, Agent agent)
    {
        if (!agent.Version.Has(Feature.TlsStanza) || agent.DeclaredConfig["tls"] is not (null or MapValue))
            return false;
        if (entry.Value is not ScalarValue { Kind: not ScalarKind.Null } || entry.Value.Span.Line != entry.KeySpan.Line)
            return false;
        return Convert(entry).All(target => agent.DeclaredConfig.At("tls", target.Stanza, target.Key) is null);
    }

    private static IEnumerable<Setting> Convert(Entry old)
    {
        var replacement = AgentKeys.Instance.Find(old.Key)!.Replacements[0];
        var text = ((ScalarValue)old.Value).Text;
        // The new key has other values: `tls12` becomes `TLSv1_2`.
        if (old.Key == "tls_min_version" && text is ['t', 'l', 's', '1', var minor])
            text = "TLSv1_" + minor;
        yield return At(replacement.Key, PlainWord.QuoteIfNeeded(text), old);
        foreach (var companion in replacement.Companions.Where(c => c.Value != text))
            yield return At(companion.Key, companion.Value, null);

        static Setting At(string path, string value, Entry? old) =>
            new(path.Split('.')[1], path.Split('.')[2], value, old);
    }

    private static string FormatInline(ILookup<string, Setting> stanzas) =>
        "tls: " + Braces(stanzas.Select(s => $"{s.Key}: {Braces(s.Select(v => $"{v.Key}: {v.Value}"))}"));

    private static string Braces(IEnumerable<string> entries) => $"{{ {string.Join(", ", entries)} }}";

    /// <summary>
    /// Rewrites keys in block style. Null unless each key has its own line. Comments at the end of a line move with
    /// their key.
    /// </summary>
    private static Fix? FixLines(List<Entry> entries, ILookup<string, Setting> stanzas)
    {
        var first = entries[0].KeySpan;
        var last = entries[^1].KeySpan;
        var source = first.Source!;
        var indent = new string(' ', first.Column - 1);
        if (!entries.TrueForAll(HasOwnLine))
            return null;
        List<string> lines = ["tls:"];
        foreach (var stanza in stanzas)
        {
            lines.Add($"{indent}  {stanza.Key}:");
            foreach (var setting in stanza)
            {
                var comment = setting.Old is { } old ? AfterValue(old) : "";
                lines.Add($"{indent}    {setting.Key}: {setting.Value}{comment}");
            }
        }

        // Other lines between the old keys move below the new block.
        var between = Enumerable.Range(first.Line, last.Line - first.Line).Except(entries.Select(e => e.KeySpan.Line));
        lines.AddRange(between.Select(source.Line));
        var length = source.IndexOf(last.Line, source.Line(last.Line).Length + 1) - OffsetOf(first);
        var lineEnd = source.Text.AsSpan(0, OffsetOf(first)).TrimEnd(' ').EndsWith("\r\n") ? "\r\n" : "\n";
        return new Fix(first with { Length = length }, string.Join(lineEnd, lines));

        bool HasOwnLine(Entry entry) =>
            source.Line(entry.KeySpan.Line).StartsWith(indent + entry.Key + ":", StringComparison.Ordinal)
            && entry.Value.Span.Text.Contains(((ScalarValue)entry.Value).Text, StringComparison.Ordinal)
            && (string.IsNullOrWhiteSpace(AfterValue(entry)) || AfterValue(entry).TrimStart().StartsWith('#'));

        string AfterValue(Entry entry) =>
            source.Line(entry.KeySpan.Line)[(entry.Value.Span.Column - 1 + entry.Value.Span.Text.Length)..];
    }

    /// <summary>Rewrites keys in flow style. Null unless the keys are between braces on one line.</summary>
    private static Fix? FixInline(List<Entry> entries, ILookup<string, Setting> stanzas)
    {
        var first = entries[0].KeySpan;
        var before = first.Source!.Line(first.Line)[..(first.Column - 1)].TrimEnd();
        if (entries[^1].KeySpan.Line != first.Line || !(before.EndsWith('{') || before.EndsWith(',')))
            return null;
        var others = entries
            .Zip(entries.Skip(1), (a, b) => first.Source.Text[End(a)..OffsetOf(b.KeySpan)])
            .Select(gap => gap.TrimEnd(' ', ','));
        var span = first with { Length = End(entries[^1]) - OffsetOf(first) };
        return new Fix(span, FormatInline(stanzas) + string.Concat(others));

        static int End(Entry entry) => OffsetOf(entry.Value.Span) + entry.Value.Span.Length;
    }

    private static int OffsetOf(SourceSpan span) => span.Source!.IndexOf(span.Line, span.Column);
}
