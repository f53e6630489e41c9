using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>The kinds of values in supervisor's options. Source: datatypes.py of supervisor 4.2.5.</summary>
internal static partial class SupervisorForms
{
    /// <summary>What Python's <c>int</c> accepts.</summary>
    private const string Number = "[-+]?[0-9]+(_[0-9]+)*";

    /// <summary>A word, a quoted text or another sign, as Python's shlex reads it without POSIX's rules.</summary>
    private const string Token =
        """(?> [A-Za-z0-9_/.+():-] [A-Za-z0-9_/.+():"'-]* | "[^"]*" | '[^']*' | [^\s"'\#] )""";

    private const string Space = @"(?> (\s | \#.*)* )";

    /// <summary>Python knows these too.</summary>
    private static readonly string[] OtherSignals = ["CLD", "IOT", "POLL", "RTMAX", "RTMIN"];

    public static ValueForm? Find(string name) =>
        name switch
        {
            "bytes" => new(Bytes().IsMatch, "a whole number of bytes, or one with KB, MB or GB, such as `50MB`")
            {
                Repair = text => [text.ToUpperInvariant().TrimEnd('B').TrimEnd('I') + "B"],
            },
            "exit-codes" => new(text => text.Split(',').All(IsExitCode), "a list of numbers from 0 to 255")
            {
                Repair = text => [text.Replace(' ', ',')],
            },
            "flag" => new(Flag().IsMatch, "`true` or `false`") { Words = ["true", "false"] },
            "integer" => new(Integer().IsMatch, "a whole number") { Repair = text => [text.TrimEnd('s')] },
            "octal" => new(Octal().IsMatch, "an octal number, such as `022`"),
            "process-name" => new(
                text => !text.AsSpan().ContainsAny(' ', ':', '/'),
                "a name without spaces, colons and slashes"
            ),
            "stop-signal" => new(IsSignal, "a signal, such as `TERM`")
            {
                Words = ["TERM", "INT"],
                Repair = text => [Suggestion.For(RemovePrefix(text), SystemdForms.Signals)],
            },
            "pairs" => new(Pairs().IsMatch, "variables with commas between them, such as `A=\"1\",B=\"2\"`")
            {
                HasParts = true,
            },
            _ => null,
        };

    /// <summary>Whether it has a <c>%(</c> that Python can't fill in with the names of a program.</summary>
    public static bool HasWrongExpression(string value) =>
        KnownExpression().Replace(value, " ").Contains("%(", StringComparison.Ordinal);

    public static bool IsOn(string? flag) => flag?.ToUpperInvariant() is "TRUE" or "YES" or "ON" or "1";

    public static bool IsOff(string? flag) => flag is not null && Flag().IsMatch(flag) && !IsOn(flag);

    private static bool IsExitCode(string text) => byte.TryParse(text, CultureInfo.InvariantCulture, out _);

    private static bool IsSignal(string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number)
            ? number is (>= 0 and <= 31) or 34 or 64
            : SystemdForms.Signals.Concat(OtherSignals).Contains(RemovePrefix(text));

    private static string RemovePrefix(string signal) =>
        signal.ToUpperInvariant() is ['S', 'I', 'G', .. var name] ? name : signal.ToUpperInvariant();

    [GeneratedRegex($@"^{Number} *([kKmMgG][bB])?\z")]
    private static partial Regex Bytes();

    [GeneratedRegex(@"^(true|yes|on|1|false|no|off|0)\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Flag();

    [GeneratedRegex($@"^{Number}\z")]
    private static partial Regex Integer();

    [GeneratedRegex(
        @"%% | %\((here|program_name|host_node_name|group_name|process_num|numprocs|ENV_[^)]+)\) [-+\#0-9.]* [sdirxX]",
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex KnownExpression();

    /// <summary>Any token can stand for the comma.</summary>
    [GeneratedRegex(
        $@"^{Space} (?> {Token} {Space} = {Space} {Token} {Space} ({Token} {Space} | \z) )* \z",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Pairs();

    [GeneratedRegex(@"^[-+]?(0[oO])?[0-7]+(_[0-7]+)*\z")]
    private static partial Regex Octal();
}
