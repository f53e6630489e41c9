using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Limits what placeholders and loops expand to. A long variable that thousands of hosts use is short in the inventory.
/// Each thread has its own, and their counts are added at the end.
/// </summary>
internal sealed class ExpansionLimit(FindingBag findings)
{
    private long _instances;
    private SourceSpan _last;

    public long Characters { get; private set; }

    public bool IsExceeded => Characters > Limits.ExpandedText || _instances > Limits.ServiceFiles;

    /// <summary>Counts characters and instances of loops. False beyond a limit, which it reports once.</summary>
    public bool TryAdd(SourceSpan span, long characters, long instances = 0)
    {
        if (IsExceeded)
            return false;
        Characters += characters;
        _instances += instances;
        _last = span;
        if (Characters > Limits.ExpandedText)
            Limits.Report(
                findings,
                span,
                $"{Limits.Count(Limits.ExpandedText)} characters after its placeholders are replaced",
                "Use a shorter variable, or use it on fewer hosts."
            );
        else if (IsExceeded)
            Limits.Report(
                findings,
                span,
                $"{Limits.Count(Limits.ServiceFiles)} services, counted once for each host",
                "Use several inventories."
            );
        return !IsExceeded;
    }

    /// <summary>Counts a placeholder's value, which has its own limit: nested lists can grow exponentially.</summary>
    public bool TryAdd(SourceSpan span, Value value)
    {
        if (IsExceeded)
            return false;
        var values = 0;
        var characters = Measure(value, ref values);
        if (values <= Limits.ExpandedValues)
            return TryAdd(span, characters);
        Limits.Report(
            findings,
            span,
            $"{Limits.Count(Limits.ExpandedValues)} values in one placeholder",
            "Use a shorter list, or fewer variables that contain other variables."
        );
        return false;
    }

    /// <summary>Adds what another thread has counted.</summary>
    public void Add(ExpansionLimit other) => TryAdd(other._last, other.Characters, other._instances);

    /// <summary>The characters of a value. It counts the values inside, and stops when there are too many.</summary>
    private static long Measure(Value value, ref int values)
    {
        if (value is ScalarValue scalar)
            return Math.Max(1, scalar.Spelling.Length);
        var characters = 1L;
        foreach (var inner in (value as MapValue)?.Entries.Select(entry => entry.Value) ?? value.ListItems<Value>())
        {
            if (++values > Limits.ExpandedValues)
                break;
            characters += Measure(inner, ref values);
        }

        return characters;
    }
}
