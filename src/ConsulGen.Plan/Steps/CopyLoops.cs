namespace ConsulGen.Plan;

/// <summary>Repeats a command for hosts, with one loop for hosts whose names and addresses count up.</summary>
internal static partial class CopyLoops
{
    private const int MinLoop = 3;

    /// <summary>For fewer hosts, plain lines are easier to read than arithmetic or <c>printf</c>.</summary>
    private const int MinComputedLoop = 7;

    /// <param name="command">Gets the name and the address, as two words of a shell.</param>
    public static IEnumerable<string> Create(List<(string Name, string Address)> hosts, Func<string, string> command)
    {
        var sorted = hosts
            .Select(h => (h.Name, h.Address, Left: Numbered.Parse(h.Name), Right: Numbered.Parse(h.Address)))
            .OrderBy(h => h.Left?.Head ?? h.Name, StringComparer.Ordinal)
            .ThenBy(h => h.Left?.Number)
            .ToList();
        for (var start = 0; start < sorted.Count;)
        {
            var (name, address, left, right) = sorted[start];
            var count = 1;
            while (
                start + count < sorted.Count
                && sorted[start + count].Name == left?.Plus(count)
                && sorted[start + count].Address == right?.Plus(count)
            )
                count++;
            var isComputed = left?.Number != right?.Number || left?.Width > 1 || right?.Width > 1;
            if (count < (isComputed ? MinComputedLoop : MinLoop) || left is null || right is null)
            {
                yield return command(Shell.Line(name, address));
                start++;
                continue;
            }

            var (first, last) = (left.Number, left.Number + count - 1);
            yield return string.Create(CultureInfo.InvariantCulture, $"for i in {{{first}..{last}}}; do ")
                + command($"{left.InLoop(first)} {right.InLoop(first)}")
                + "; done";
            start += count;
        }
    }

    [GeneratedRegex(@"\A([\w./-]*?)([0-9]{1,9})([A-Za-z_.-]*)\z", RegexOptions.ECMAScript)]
    private static partial Regex LastNumber();

    /// <summary>A word that needs no quotes, split at its last number.</summary>
    /// <param name="Width">With leading zeros; 1 without.</param>
    private sealed record Numbered(string Head, int Number, int Width, string Tail)
    {
        public static Numbered? Parse(string word) =>
            LastNumber().Match(word) is { Success: true, Groups: [_, var head, var digits, var tail] }
                ? new Numbered(
                    head.Value,
                    int.Parse(digits.Value, CultureInfo.InvariantCulture),
                    digits.Value[0] == '0' ? digits.Length : 1,
                    tail.Value
                )
                : null;

        public string Plus(int count) =>
            Head + (Number + count).ToString(CultureInfo.InvariantCulture).PadLeft(Width, '0') + Tail;

        /// <param name="first">The first value of <c>i</c>.</param>
        public string InLoop(int first)
        {
            var number =
                Number != first ? string.Create(CultureInfo.InvariantCulture, $"$((i{Number - first:+0;-0}))")
                : Tail is "" or ['.' or '-', ..] ? "$i"
                : "${i}";
            return Head
                + (Width > 1 ? string.Create(CultureInfo.InvariantCulture, $"$(printf %0{Width}d {number})") : number)
                + Tail;
        }
    }
}
