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
        + "Environment EnvironmentFile ExecCondition ExecStartPost ExecStartPre ExecStopPost"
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
    public static string PreventLineContinuation(string value)
    {
        var backslashes = value.Length - value.AsSpan().TrimEnd('\\').Length;
        return backslashes % 2 == 0 ? value : value + " ";
    }

    /// <summary>
    /// Applies the user's directives to a unit, by section and key. Paths, dependencies, variables and extra commands
    /// follow the unit's own, and other values replace them. A list gives a key several values, an empty text writes
    /// <c>Key=</c>, and null removes the key or section.
    /// </summary>
    /// <exception cref="FormatException">A name or value would break the file.</exception>
    public static string Override(string unit, MapValue overrides)
    {
        if (overrides.IsEmpty)
            return unit;
        var sections = SectionStart().Split(unit).Select(s => LineEnd().Split(s.TrimEnd('\n')).ToList()).ToList();
        foreach (var (name, _, value) in overrides.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
        {
            var heading = $"[{Name(name)}]";
            var lines = sections.Find(s => s[0].TrimEnd() == heading);
            if (lines is null)
            {
                lines = [heading];
                sections.Add(lines);
            }

            if (value is ScalarValue { Kind: ScalarKind.Null })
                sections.Remove(lines);
            else if (value is MapValue keys)
                foreach (var entry in keys.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
                    Apply(lines, entry);
            else
                throw new FormatException($"Write directives below `{name}`.");
        }

        // Sections that have only their heading are left out.
        sections.RemoveAll(lines => lines is [var only] && (only == "" || only.StartsWith('[')));
        return string.Join("\n\n", sections.Select(lines => string.Join('\n', lines))) + "\n";
    }

    /// <summary>The words of a list, such as <c>Environment=</c>, without their quotes. Escapes stay.</summary>
    public static IEnumerable<string> SplitWords(string value) =>
        Word().Matches(value).Select(word => string.Concat(word.Groups["text"].Captures));

    private static void Apply(List<string> lines, Entry directive)
    {
        var values = OverrideValues.Read(directive).Select(value => PreventLineContinuation(PlainWord.OneLine(value)));
        var added = values.Select(value => $"{Name(directive.Key)}={value}").ToList();
        if (!AddedDirectives.Contains(directive.Key) || directive.Value is ScalarValue { Kind: ScalarKind.Null })
        {
            OverrideValues.Replace(lines, directive.Key, added);
            return;
        }

        var own = lines.FindAll(line => OverrideValues.KeyOf(line) == directive.Key);
        // Leave out what only repeats the unit. After an empty value, which resets the list, each line counts.
        var repeated = added.TakeWhile(own.Contains).Count();
        OverrideValues.Replace(lines, directive.Key, [.. own, .. added.Skip(repeated)]);
    }

    private static string Name(string name) =>
        PlainWord.IsMadeOf(name, "-") && char.IsAsciiLetter(name[0])
            ? name
            : throw new FormatException($"`{name}` can't be the name of a section or directive.");

    [GeneratedRegex(@"^(?=\[)", RegexOptions.Multiline)]
    private static partial Regex SectionStart();

    [GeneratedRegex(@"(?<!\\)\n")]
    private static partial Regex LineEnd();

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
