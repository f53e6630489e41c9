namespace ConsulGen.Cli;

/// <summary>A time on the command line: <c>30d</c>, <c>4w</c> or <c>12h</c>.</summary>
internal static class Duration
{
    private const int MaxDigits = 4;

    /// <returns>Null for anything else.</returns>
    public static TimeSpan? Parse(string text)
    {
        if (text.Length is < 2 or > MaxDigits + 1)
            return null;
        if (!int.TryParse(text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return null;
        return text[^1] switch
        {
            'h' => TimeSpan.FromHours(number),
            'd' => TimeSpan.FromDays(number),
            'w' => TimeSpan.FromDays(7 * number),
            _ => null,
        };
    }
}
