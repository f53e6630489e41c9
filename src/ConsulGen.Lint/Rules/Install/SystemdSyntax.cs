using ConsulGen.Core.Formats;

namespace ConsulGen.Lint;

/// <summary>
/// The values that systemd accepts for a directive. Sources: systemd.exec(5), systemd.resource-control(5),
/// systemd.time(7) and systemd.unit(5) of systemd 252.
/// </summary>
/// <param name="Expected">Describes the values, and completes the sentence "Write …".</param>
internal sealed partial record SystemdSyntax(string Section, Func<string, bool> Accepts, string Expected)
{
    private const string Infinity = "infinity";
    private const string SizeUnits = "BKMGTPE";

    /// <summary>Null for a directive whose values aren't checked.</summary>
    public static SystemdSyntax? Find(string directive) =>
        directive switch
        {
            "After" => new("Unit", AreUnits, "names of units with their suffix, such as `time-sync.target`"),
            "Description" => new("Unit", HasValidSpecifiers, "`%%` for a percent sign"),
            "Documentation" => new("Unit", AreLinks, "URLs that start with http://, https://, file:/, info: or man:"),
            "CPUWeight" => new("Service", text => text == "idle" || IsWeight(text), "a number from 1 to 10000"),
            "Environment" => new(
                "Service",
                AreAssignments,
                "the variable below the inventory's key `environment`, which adds the quotes and escapes"
            ),
            "IOWeight" => new("Service", IsWeight, "a number from 1 to 10000"),
            "LimitCORE" or "LimitMEMLOCK" => new(
                "Service",
                text => AreLimits(text, ParseSize),
                "`infinity`, or bytes with K, M, G or T, such as `64M`. In `SOFT:HARD`, the first can't be larger"
            ),
            "LimitNOFILE" or "LimitNPROC" => new(
                "Service",
                text => AreLimits(text, ParseInteger),
                "`infinity`, or a whole number without a unit. In `SOFT:HARD`, the first can't be larger"
            ),
            "Nice" => new("Service", text => text == "" || ParseInteger(text) is >= -20 and <= 19, Range(-20, 19)),
            "OOMScoreAdjust" => new(
                "Service",
                text => text == "" || ParseInteger(text) is >= -1000 and <= 1000,
                Range(-1000, 1000)
            ),
            "RestartSec" or "TimeoutStartSec" or "TimeoutStopSec" => new(
                "Service",
                TimeSpan().IsMatch,
                "`infinity`, or a time such as `90s` or `1min 30s`"
            ),
            "SyslogIdentifier" => new("Service", HasValidSpecifiers, "`%%` for a percent sign"),
            "TasksMax" => new("Service", IsTaskLimit, "`infinity`, a whole number, or a percentage such as `50%`"),
            _ => null,
        };

    private static string Range(int min, int max) =>
        string.Create(CultureInfo.InvariantCulture, $"a whole number from {min} to {max}");

    private static bool IsWeight(string text) => text == "" || ParseInteger(text) is >= 1 and <= 10000;

    private static bool IsTaskLimit(string text) =>
        text is "" or Infinity || ParseInteger(text) >= 1 || Percentage().IsMatch(text);

    /// <summary>Whether the text is one limit, or a soft and a hard one.</summary>
    private static bool AreLimits(string text, Func<string, double?> parse)
    {
        var limits = text.Split(':').Select(part => part == Infinity ? double.MaxValue : parse(part)).ToList();
        return limits.Count <= 2 && limits[0] >= 0 && limits[0] <= limits[^1];
    }

    /// <summary>Null for other texts. With a leading zero, systemd would read a number as octal.</summary>
    private static double? ParseInteger(string text) =>
        Integer().IsMatch(text) ? double.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>In bytes. Null for other texts.</summary>
    private static double? ParseSize(string text)
    {
        if (Size().Match(text) is not { Success: true } size)
            return null;
        var exponent = SizeUnits.IndexOf(size.Groups["unit"].Value, StringComparison.Ordinal);
        var bytes = double.Parse(size.Groups["number"].Value, CultureInfo.InvariantCulture) * Math.Pow(1024, exponent);
        return bytes < ulong.MaxValue ? bytes : null;
    }

    private static bool HasValidSpecifiers(string text) => TextWithSpecifiers().IsMatch(text);

    private static bool AreUnits(string text) =>
        HasValidSpecifiers(text) && text.Split(' ', StringSplitOptions.RemoveEmptyEntries).All(UnitName().IsMatch);

    private static bool AreLinks(string text) =>
        HasValidSpecifiers(text) && Systemd.SplitWords(text).All(Link().IsMatch);

    /// <summary>Also rejects what looks like a URL's escape, such as <c>%C3</c>, but has a specifier in it.</summary>
    private static bool AreAssignments(string text) =>
        HasValidSpecifiers(text)
        && !UrlEscape().IsMatch(text.Replace("%%", "", StringComparison.Ordinal))
        && QuotedText().IsMatch(text)
        && Systemd.SplitWords(text).All(Assignment().IsMatch);

    [GeneratedRegex(@"^[-+]?(0|[1-9][0-9]{0,17})\z")]
    private static partial Regex Integer();

    [GeneratedRegex(@"^\+?(?<number>[0-9]{1,20}(\.[0-9]+)?) *(?<unit>[BKMGTPE]?)\z")]
    private static partial Regex Size();

    [GeneratedRegex(@"^(100(\.00?)?|[0-9]{1,2}(\.[0-9]{1,2})?)%\z")]
    private static partial Regex Percentage();

    [GeneratedRegex(
        @"^(infinity|((?>\+?[0-9]{1,9}(\.[0-9]+)?|\.[0-9]+)(?![0-9.]) *(seconds?|sec|s|minutes?|min|months?|M|msec|ms|m"
            + @"|hours?|hr|h|days?|d|weeks?|w|years?|y|usec|us)? *)+)\z",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex TimeSpan();

    /// <summary>systemd keeps a percent sign unless a letter or a digit follows it.</summary>
    [GeneratedRegex(@"^([^%]|%[%aAbBCdEfgGhHiIjJlLmMnNopPqsStTuUvVwWyY]|%(?![%A-Za-z0-9]))*\z")]
    private static partial Regex TextWithSpecifiers();

    [GeneratedRegex(
        @"^[A-Za-z0-9:_.\\%-][A-Za-z0-9:_.\\%@-]{0,244}"
            + @"\.(automount|device|mount|path|scope|service|slice|socket|swap|target|timer)\z"
    )]
    private static partial Regex UnitName();

    [GeneratedRegex(@"^(https?://|file:/|info:|man:)[ -~]+\z")]
    private static partial Regex Link();

    [GeneratedRegex("%[0-9A-F]{2}")]
    private static partial Regex UrlEscape();

    /// <summary>Each quote is closed, and each backslash starts an escape of C.</summary>
    [GeneratedRegex(
        """^(?:[^"'\\]|\\[abfnrtvsx\\"'0-7uU]|"(?:[^"\\]|\\[abfnrtvsx\\"'0-7uU])*"|"""
            + """'(?:[^'\\]|\\[abfnrtvsx\\"'0-7uU])*')*\z"""
    )]
    private static partial Regex QuotedText();

    [GeneratedRegex("^[A-Za-z_][A-Za-z0-9_]*=")]
    private static partial Regex Assignment();
}
