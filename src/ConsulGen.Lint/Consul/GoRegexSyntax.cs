namespace ConsulGen.Lint;

/// <summary>The syntax of Go's regular expressions (RE2).</summary>
/// <remarks>Read in regexp/syntax/parse.go of Go 1.26, and run with Consul 1.22.7.</remarks>
internal static partial class GoRegexSyntax
{
    /// <summary>The limit for a count, and for the product of the counts of nested repetitions.</summary>
    private const int MaxRepeats = 1000;

    private const string HexEscape = @"x[0-9a-fA-F]{2}|x\{0*(?:10[0-9a-fA-F]{4}|[0-9a-fA-F]{1,5})\}";
    private const string Escape =
        $@"\\(?:[aftnrv]|[\x00-\x7f-[a-zA-Z0-9]]|0[0-7]{{0,2}}|[1-7][0-7]{{1,2}}|{HexEscape})";

    private const string NamedClass = @"\\(?:[dDsSwW]|[pP](?:[CLMNPSZclmnpsz]|\{\^?[\w -]+\}))";
    private const string PosixClass =
        @"\[:\^?(?:alnum|alpha|ascii|blank|cntrl|digit|graph|lower|print|punct|space|upper|word|xdigit):\]";

    /// <summary>The first character of a class can be a closing bracket.</summary>
    private const string Character =
        $@"(?>{Escape}|[\ud800-\udbff][\udc00-\udfff]|[^\\\]]|(?<=\[\^?)(?<!\\\[\^?)\])";

    /// <summary>A character or a range. It is neither an unknown POSIX class, nor half of a range.</summary>
    private const string Member =
        $@"(?!\[:\^?\w*:\])(?:(?<low>{Character})-(?<high>{Character})|{Character}(?!-[^\]]))";

    private const string Class = $@"\[(?>\^?)(?>(?:{PosixClass}|{NamedClass}|{Member})+)\]";

    private const string Flags = "[imsU]*(?:-[imsU]+)?";

    /// <summary>
    /// Whether Go compiles a pattern. It doesn't check the names of Unicode classes, or Go's limits for the total size.
    /// </summary>
    public static bool IsValid(string pattern)
    {
        // The highest product of counts in each group that is still open, and that of the last item.
        List<double> products = [1];
        double? last = null;
        var end = 0;
        for (var token = Token().Match(pattern); token.Success; token = token.NextMatch())
        {
            var groups = token.Groups;
            end += token.Length;
            if (HasReversedRange(groups) || (token.Value == ")" && products.Count == 1))
                return false;
            if (groups["repeat"].Success)
            {
                if (last * ReadCount(groups) is not (<= MaxRepeats and var product))
                    return false;
                products[^1] = Math.Max(products[^1], product);
                last = null;
            }
            else if (groups["open"].Success)
            {
                products.Add(1);
                last = null;
            }
            else if (token.Value == ")")
            {
                last = products[^1];
                products.RemoveAt(products.Count - 1);
                products[^1] = Math.Max(products[^1], last.Value);
            }
            else if (!groups["empty"].Success)
            {
                last = token.Value == "|" ? null : 1;
            }
        }

        return end == pattern.Length && products.Count == 1;
    }

    private static bool HasReversedRange(GroupCollection groups) =>
        groups["low"].Captures.Zip(groups["high"].Captures).Any(r => Decode(r.First.Value) > Decode(r.Second.Value));

    private static int Decode(string character) =>
        character switch
        {
            ['\\', 'x', .. var hex] => Convert.ToInt32(hex.Trim('{', '}'), 16),
            ['\\', >= '0' and <= '7', ..] => Convert.ToInt32(character[1..], 8),
            ['\\', 'a' or 'f' or 'n' or 'r' or 't' or 'v'] => Regex.Unescape(character)[0],
            [not '\\', _] => char.ConvertToUtf32(character, 0),
            _ => character[^1],
        };

    /// <summary>The higher count of a repetition, and 1 if it has none. Null if the counts are reversed.</summary>
    private static double? ReadCount(GroupCollection groups)
    {
        var counts = groups["count"].Captures.Select(c => double.Parse(c.Value, CultureInfo.InvariantCulture)).ToList();
        return counts is [var min, var max] && min > max ? null : counts.LastOrDefault(1);
    }

    [GeneratedRegex(
        $@"\G(?:(?<empty>\(\?{Flags}\)|\\Q\\E)|(?<open>\((?:\?(?:P?<[A-Za-z0-9_]+>|{Flags}:)|(?!\?)))"
            + @"|(?<repeat>(?:[*+?]|\{(?<count>0|[1-9][0-9]*)(?:,(?<count>0|[1-9][0-9]*)?)?\})\??)"
            + $@"|{Class}|{NamedClass}|{Escape}|\\[AbBz]|\\Q.*?(?:\\E|\z)|[^\\(\[])",
        RegexOptions.Singleline
    )]
    private static partial Regex Token();
}
