namespace ConsulGen.Lint;

/// <summary>The syntax of Go's regular expressions (RE2). Source: regexp/syntax/parse.go of Go 1.26.</summary>
internal static partial class GoRegexSyntax
{
    private const int MaxRepeats = 1000;

    private const string Escape =
        @"\\(?:[aftnrv]|[\x00-\x7f-[a-zA-Z0-9]]|0[0-7]{0,2}|[1-7][0-7]{1,2}|x[0-9a-fA-F]{2}|x\{[0-9a-fA-F]+\})";

    private const string NamedClass = @"\\(?:[dDsSwW]|[pP](?:[CLMNPSZclmnpsz]|\{\^?[\w -]+\}))";
    private const string PosixClass =
        @"\[:\^?(?:alnum|alpha|ascii|blank|cntrl|digit|graph|lower|print|punct|space|upper|word|xdigit):\]";

    /// <summary>The first character of a class can be a closing bracket.</summary>
    private const string Character = $@"(?:{Escape}|[^\\\]]|(?<=\[\^?)(?<!\\\[\^?)\])";

    private const string Class =
        $@"\[(?>\^?)(?>(?:{PosixClass}|{NamedClass}|(?<low>{Character})-(?<high>{Character})|{Character})+)\]";

    private const string Flags = "[imsU]*(?:-[imsU]+)?";

    /// <summary>
    /// Whether Go compiles a pattern. It doesn't check the names of Unicode classes, the order of escaped characters in
    /// a range, or Go's limits for the total size.
    /// </summary>
    public static bool IsValid(string pattern)
    {
        var depth = 0;
        var canRepeat = false;
        var end = 0;
        for (var token = Token().Match(pattern); token.Success; token = token.NextMatch())
        {
            var groups = token.Groups;
            end += token.Length;
            depth += (groups["open"].Success ? 1 : 0) - (token.Value == ")" ? 1 : 0);
            var isRepeat = groups["repeat"].Success;
            if (depth < 0 || HasReversedRange(groups) || (isRepeat && !(canRepeat && HasValidCounts(groups))))
                return false;
            if (!groups["empty"].Success)
                canRepeat = !isRepeat && !groups["open"].Success && token.Value != "|";
        }

        return end == pattern.Length && depth == 0;
    }

    private static bool HasReversedRange(GroupCollection groups) =>
        groups["low"]
            .Captures.Zip(groups["high"].Captures)
            .Any(range => range is ({ Value: [var low] }, { Value: [var high] }) && low > high);

    private static bool HasValidCounts(GroupCollection groups)
    {
        var counts = groups["count"].Captures.Select(c => double.Parse(c.Value, CultureInfo.InvariantCulture)).ToList();
        return counts.TrueForAll(count => count <= MaxRepeats) && (counts is not [var min, var max] || min <= max);
    }

    [GeneratedRegex(
        $@"\G(?:(?<empty>\(\?{Flags}\)|\\Q\\E)|(?<open>\((?:\?(?:P?<[A-Za-z0-9_]+>|{Flags}:)|(?!\?)))"
            + @"|(?<repeat>(?:[*+?]|\{(?<count>0|[1-9][0-9]*)(?:,(?<count>0|[1-9][0-9]*)?)?\})\??)"
            + $@"|{Class}|{NamedClass}|{Escape}|\\[AbBz]|\\Q.*?(?:\\E|\z)|[^\\(\[])",
        RegexOptions.Singleline
    )]
    private static partial Regex Token();
}
