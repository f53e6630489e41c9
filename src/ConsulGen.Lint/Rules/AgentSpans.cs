using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal static class AgentSpans
{
    /// <summary>The position of a value, or of the host if the value is derived or missing.</summary>
    public static SourceSpan SpanOf(this Agent agent, Value? value) => (value?.Span ?? SourceSpan.None).SpanOr(agent);

    /// <summary>The position of a service or check. Without one, that of its first key, or of the host.</summary>
    public static SourceSpan SpanOfDefinition(this Agent agent, MapValue definition) =>
        definition.Entries.Select(e => e.KeySpan).Prepend(definition.Span).FirstOrDefault(s => s.Exists).SpanOr(agent);

    /// <summary>The position of a key in a map, or of the host if the key is derived or missing.</summary>
    public static SourceSpan SpanOfKey(this Agent agent, MapValue map, string key) =>
        (map.Find(key)?.KeySpan ?? SourceSpan.None).SpanOr(agent);

    /// <summary>The position, or that of the host if there is none.</summary>
    public static SourceSpan SpanOr(this SourceSpan span, Agent agent) => span.Exists ? span : agent.Span;
}
