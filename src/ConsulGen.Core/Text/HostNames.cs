namespace ConsulGen.Core.Text;

/// <summary>Shortens lists of host names with ranges as in inventories, such as <c>web[01:50]</c>.</summary>
public static class HostNames
{
    /// <param name="maxNames">The largest number of names and ranges before "and N more".</param>
    public static string Short(IEnumerable<string> names, int maxNames = 8)
    {
        var all = names.ToList();
        var pieces = GroupIntoRanges(all).ToList();
        if (pieces.Count <= maxNames)
            return string.Join(", ", pieces.Select(p => p.Text));
        var left = all.Count - pieces.Take(maxNames - 1).Sum(p => p.Count);
        return string.Join(", ", pieces.Take(maxNames - 1).Select(p => p.Text)) + $" and {left} more";
    }

    private static IEnumerable<(string Text, int Count)> GroupIntoRanges(List<string> names)
    {
        for (var from = 0; from < names.Count;)
        {
            var to = from;
            while (to + 1 < names.Count && AreConsecutive(names[to], names[to + 1]))
                to++;
            // Two names are as short as a range.
            if (to - from < 2)
                to = from;
            yield return to == from ? (names[from], 1) : (Range(names[from], names[to]), to - from + 1);
            from = to + 1;
        }
    }

    /// <summary>
    /// Whether only the last number differs, by one, with the same number of digits or without leading zeros.
    /// </summary>
    private static bool AreConsecutive(string a, string b)
    {
        if (NumberedName.Parse(a) is not { } x || NumberedName.Parse(b) is not { } y)
            return false;
        if (x.Stem != y.Stem || x.Tail != y.Tail || y.Number != x.Number + 1)
            return false;
        return x.Digits.Length == y.Digits.Length || (x.Digits[0] != '0' && y.Digits[0] != '0');
    }

    private static string Range(string first, string last)
    {
        if (NumberedName.Parse(first) is not { } from || NumberedName.Parse(last) is not { } to)
            return first;
        return $"{from.Stem}[{from.Digits}:{to.Digits}]{from.Tail}";
    }

    /// <summary>A name, split at its last number: <c>web</c>, <c>01</c> and <c>.eu</c>.</summary>
    private readonly record struct NumberedName(string Stem, string Digits, long Number, string Tail)
    {
        /// <summary>Null for a name without a number.</summary>
        public static NumberedName? Parse(string name)
        {
            var end = name.AsSpan().LastIndexOfAnyInRange('0', '9') + 1;
            var start = name.AsSpan(0, end).LastIndexOfAnyExceptInRange('0', '9') + 1;
            var digits = name[start..end];
            if (!long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
                return null;
            return new NumberedName(name[..start], digits, number, name[end..]);
        }
    }
}
