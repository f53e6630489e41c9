using System.Collections.Frozen;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Values of systemd directives. Each kind has its own rules: a word of a command expands <c>%</c> and <c>$</c>, an
/// assignment expands only <c>%</c>, and a whole line has no quotes.
/// </summary>
public static partial class Systemd
{
    /// <summary>The lists of paths, dependencies, variables and extra commands, to which the user adds.</summary>
    private static readonly FrozenSet<string> AddedDirectives = (
        "BindPaths BindReadOnlyPaths CacheDirectory ConfigurationDirectory ExecPaths InaccessiblePaths LogsDirectory "
        + "NoExecPaths ReadOnlyPaths ReadWritePaths RuntimeDirectory StateDirectory TemporaryFileSystem "
        + "After Also AssertFileNotEmpty Before BindsTo Conflicts OnFailure OnSuccess PartOf RequiredBy Requires "
        + "RequiresMountsFor Requisite UpheldBy Upholds WantedBy Wants WantsMountsFor "
        + "Environment EnvironmentFile ExecCondition ExecStartPost ExecStartPre ExecStopPost SupplementaryGroups"
    )
        .Split(' ')
        .ToFrozenSet();

    /// <summary>A word of <c>ExecStart=</c> after the program.</summary>
    public static string Argument(string argument) =>
        PlainWord.IsBare(argument) ? argument : Quoted(argument, dollar: "$$");

    /// <summary>The value of <c>Environment=</c> that sets one variable. A dollar isn't special in it.</summary>
    public static string Assignment(string name, string value) => Quoted($"{name}={value}", dollar: "$");

    /// <summary>The program in <c>ExecStart=</c>: an absolute path, in which a dollar isn't special.</summary>
    public static string Executable(string path)
    {
        if (!path.StartsWith('/'))
            throw new FormatException("Write the absolute path of the program.");
        if (PlainWord.OneLine(path).AsSpan().IndexOfAny('\\', '"', '\'') >= 0)
            throw new FormatException("Remove quotes and backslashes from the path of the program.");
        return PlainWord.IsBare(path) ? path : Quoted(path, dollar: "$");
    }

    /// <summary>
    /// The value of <c>Description=</c> and other directives that use the whole line. Spaces around it are removed.
    /// </summary>
    public static string Line(string text) =>
        PreventLineContinuation(PlainWord.OneLine(text).Replace("%", "%%", StringComparison.Ordinal));

    /// <summary>
    /// An item of a list of paths, such as <c>ReadWritePaths=</c>. In these lists, a backslash only escapes the next
    /// character.
    /// </summary>
    public static string PathWord(string path)
    {
        if (PlainWord.IsBare(path))
            return path;
        var word = PlainWord
            .OneLine(path)
            .Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("%", "%%", StringComparison.Ordinal);
        return $"\"{word}\"";
    }

    /// <summary>
    /// The path of <c>WorkingDirectory=</c> and of conditions, which use the whole line without quotes.
    /// </summary>
    public static string WholePath(string path)
    {
        if (!path.StartsWith('/') || char.IsWhiteSpace(path[^1]))
            throw new FormatException("Write an absolute path without a space at its end.");
        return Line(path);
    }

    /// <summary>
    /// Adds a space after an odd number of backslashes, which would continue the line. systemd removes the space.
    /// </summary>
    public static string PreventLineContinuation(string value) => IsContinued(value) ? value + " " : value;

    /// <summary>Whether a line ends with an odd number of backslashes, so that the next one belongs to it.</summary>
    public static bool IsContinued(string line) => (line.Length - line.AsSpan().TrimEnd('\\').Length) % 2 == 1;

    /// <summary>
    /// Applies the user's directives to a unit, by section and key. Paths, dependencies, variables and extra commands
    /// follow the unit's own, and other values replace them. A list gives a key several values, an empty text writes
    /// <c>Key=</c>, and null removes the key or section.
    /// </summary>
    /// <exception cref="FormatException">A name or value would break the file.</exception>
    public static void Override(IniFile unit, MapValue overrides)
    {
        foreach (var (section, _, value) in overrides.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
        {
            if (value is ScalarValue { Kind: ScalarKind.Null })
                unit.RemoveSection(Name(section));
            else if (value is MapValue directives)
                foreach (var directive in directives.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
                    Apply(unit, Name(section), directive);
            else
                throw new FormatException($"Write directives below `{section}`.");
        }
    }

    /// <summary>The words of a list, such as <c>Environment=</c>, without their quotes. Escapes stay.</summary>
    public static IEnumerable<string> SplitWords(string value) =>
        Word().Matches(value).Select(word => string.Concat(word.Groups["text"].Captures));

    private static void Apply(IniFile unit, string section, Entry directive)
    {
        var values = OverrideValues.Read(directive).Select(value => PreventLineContinuation(PlainWord.OneLine(value)));
        var lines = values.Select(value => IniLine.CreateDirective(section, Name(directive.Key), value)).ToList();
        if (AddedDirectives.Contains(directive.Key) && directive.Value is not ScalarValue { Kind: ScalarKind.Null })
        {
            var own = unit.Find(section, directive.Key);
            // Leave out what only repeats the unit. After an empty value, which resets the list, each line counts.
            lines = [.. own, .. lines.SkipWhile(line => own.Exists(other => other.Setting == line.Setting))];
        }

        unit.Replace(section, directive.Key, lines);
    }

    private static string Name(string name) =>
        PlainWord.IsMadeOf(name, "-") && char.IsAsciiLetter(name[0])
            ? name
            : throw new FormatException($"`{name}` can't be the name of a section or directive.");

    /// <summary>Quoted and bare parts up to a space. A quote that isn't closed stays in the text.</summary>
    [GeneratedRegex("""(?:"(?<text>(?:[^"\\]|\\.)*)"|'(?<text>(?:[^'\\]|\\.)*)'|(?<text>\\.|[^ ]))+""")]
    private static partial Regex Word();

    private static string Quoted(string text, string dollar)
    {
        var quoted = new StringBuilder(text.Length + 16).Append('"');
        foreach (var c in text)
        {
            _ = c switch
            {
                '\\' => quoted.Append("\\\\"),
                '"' => quoted.Append("\\\""),
                '%' => quoted.Append("%%"),
                '$' => quoted.Append(dollar),
                '\n' => quoted.Append("\\n"),
                '\t' => quoted.Append("\\t"),
                '\r' => quoted.Append("\\r"),
                '\0' => throw new FormatException("Remove the NUL character."),
                < ' ' or '\x7f' => quoted.Append(CultureInfo.InvariantCulture, $"\\x{(int)c:x2}"),
                _ => quoted.Append(c),
            };
        }

        return quoted.Append('"').ToString();
    }
}
