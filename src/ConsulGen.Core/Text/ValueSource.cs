namespace ConsulGen.Core.Text;

/// <summary>The variable or item that a placeholder stands for. Findings name it.</summary>
/// <param name="Span">None if there is no such variable, or if the finding points to it already.</param>
/// <param name="Host">Null if the value isn't the own one of a host.</param>
public sealed record ValueSource(SourceSpan Span, string? Host)
{
    private const int MaxNames = 4;

    /// <summary>A sentence for the help of equal findings. Null if no placeholder is involved.</summary>
    /// <param name="places">The position of each finding.</param>
    public static string? Describe(IReadOnlyList<SourceSpan> places)
    {
        var sources = places.Select(place => place.Via).OfType<ValueSource>().Distinct().ToList();
        var names = sources.Select(s => s.Host).OfType<string>().Distinct().Order(NaturalOrder.Instance).ToList();
        var hosts = HostNames.Short(names, MaxNames);
        if (sources.Where(s => s.Span.Exists).MinBy(s => s.Span, SourceOrder.Instance) is not { } first)
            return names.Count == 0 ? null : $"This affects {hosts}.";
        var position = first.Span.Describe(places[0]);
        if (first.Host is null)
            return $"The value comes from {position}.";
        return names.Count == 1
            ? $"The value of {hosts} comes from {position}."
            : $"This affects {hosts}. The value of {first.Host} comes from {position}.";
    }
}
