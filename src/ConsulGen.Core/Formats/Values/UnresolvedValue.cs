using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>Why a variable still has a placeholder. That is an error only if a template reads it.</summary>
/// <param name="Host">The host that has the variable. Null for a setting that belongs to none.</param>
/// <param name="Span">The position of the placeholder.</param>
/// <param name="Explain">Words the problem. Most are never reported, and suggestions are slow.</param>
public sealed record UnresolvedValue(string? Host, SourceSpan Span, Func<(string Message, string Help)> Explain);
