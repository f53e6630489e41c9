namespace ConsulGen.Core.Text;

/// <summary>Puts phrases together into sentences.</summary>
public static partial class Sentences
{
    /// <summary>Makes the first character of a phrase upper case.</summary>
    public static string Capitalize(this string phrase) =>
        phrase.Length == 0 ? "" : char.ToUpperInvariant(phrase[0]) + phrase[1..];

    /// <summary>Lists the different items, such as "a, b and c". With more than five, it counts the rest.</summary>
    public static string List<T>(IEnumerable<T> items)
    {
        const int MaxItems = 5;
        var phrases = items.Select(item => $"{item}").Distinct().ToList();
        if (phrases.Count > MaxItems)
            phrases = [.. phrases.Take(MaxItems - 1), $"{phrases.Count - MaxItems + 1} more"];
        return phrases.Count < 2 ? string.Concat(phrases) : $"{string.Join(", ", phrases[..^1])} and {phrases[^1]}";
    }

    /// <summary>The first sentence of a text, with its period. A period between backticks doesn't end it.</summary>
    public static string First(string text)
    {
        var sentence = FirstSentence().Match(text);
        return sentence.Success ? sentence.Value : text;
    }

    [GeneratedRegex(@"^(`[^`]*`|[^`])*?\.(?= )")]
    private static partial Regex FirstSentence();
}
