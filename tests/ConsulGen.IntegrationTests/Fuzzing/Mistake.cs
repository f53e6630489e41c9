namespace ConsulGen.Tests.Fuzzing;

/// <summary>One ordinary mistake: the text that replaces a part of an inventory.</summary>
internal sealed partial record Mistake(int Index, int Length, string Replacement)
{
    private static readonly string[] WrongValues = ["", "\"\"", "[]", "{}", "0", "-1", "true", "false", "x"];

    /// <summary>Lists misspelled keys, wrong types, missing lines and entries, and wrong indentations.</summary>
    public static Mistake[] ListAll(string text)
    {
        // Blanks keep the positions.
        var yaml = Comment().Replace(text, comment => new string(' ', comment.Length));
        Mistake[] mistakes =
        [
            .. Replace(Key(), key => [key[..^1], key + "s", key + "+", key.ToUpperInvariant()]),
            .. Replace(Value(), value => [.. WrongValues, $"[{value}]", $"{{ name: {value} }}"]),
            .. Replace(Line(), line => ["", "  " + line, line.StartsWith(' ') ? line[2..] : " " + line]),
            .. Replace(Block(), block => ["", Indentation().Replace(block, ""), Indentation().Replace(block, "    ")]),
            .. Replace(FlowEntry(), _ => [""]),
        ];
        return [.. mistakes.Distinct()];

        IEnumerable<Mistake> Replace(Regex places, Func<string, string[]> listReplacements) =>
            from match in places.Matches(yaml)
            let place = match.Groups["place"]
            from replacement in listReplacements(place.Value)
            where replacement != place.Value
            select new Mistake(place.Index, place.Length, replacement);
    }

    public string ApplyTo(string text) => text[..Index] + Replacement + text[(Index + Length)..];

    [GeneratedRegex("(?m)(^| )#.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"(?<place>[\w-]{2,}):\s")]
    private static partial Regex Key();

    /// <summary>It only looks ahead, so that it also finds the values within a value.</summary>
    [GeneratedRegex(@"[:-] (?=(?<place>""[^""\n]*""|(?>[\w./-]+)(?!:)|\[[^][\n]*\]|\{[^{}\n]*\}))")]
    private static partial Regex Value();

    [GeneratedRegex(@"(?m)^(?<place> *\S.*\n)")]
    private static partial Regex Line();

    /// <summary>A line with the lines that are indented below it.</summary>
    [GeneratedRegex(@"(?m)^(?=(?<place>(?<indent> *)\S.*\n(\k<indent> .*\n)+))")]
    private static partial Regex Block();

    [GeneratedRegex(@"(?<=[{,] )(?<place>[\w-]+: (""[^""\n]*""|[\w./-]+),? )")]
    private static partial Regex FlowEntry();

    [GeneratedRegex("(?m)^  ")]
    private static partial Regex Indentation();
}
