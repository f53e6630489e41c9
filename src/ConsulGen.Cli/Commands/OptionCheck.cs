using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using CommandLine;

namespace ConsulGen.Cli.Commands;

/// <summary>
/// Checks a command's options before CommandLineParser reads them. That parser drops an option without a value, turns a
/// flag on whatever its value is, and keeps only the last of several values.
/// </summary>
internal sealed class OptionCheck
{
    /// <summary>The options whose value is a list with commas.</summary>
    private static readonly string[] ListOptions =
    [
        "accept",
        "activate",
        "adopt",
        "cancel",
        "datacenter",
        "drop-previous",
        "ignore",
        "limit",
        "lost",
        "prune",
        "release",
        "rotate",
    ];

    /// <summary>The lists of what a run may do, which scripts fill from a plan. An empty one allows nothing.</summary>
    private static readonly string[] CanBeEmpty = ["accept", "adopt", "ignore", "prune", "release"];

    private readonly List<Option> _options;
    private readonly Queue<string> _waiting;
    private readonly List<string> _others = [];
    private readonly OrderedDictionary<Option, List<string>> _values = [];

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "AllCommands keeps all option classes whole.")]
    private OptionCheck(Type command, IEnumerable<string> arguments)
    {
        _options =
        [
            .. from property in command.GetProperties()
            let attribute = property.GetCustomAttribute<OptionAttribute>()
            where attribute is not null
            select new Option(attribute, property.PropertyType),
        ];
        _waiting = new(arguments);
    }

    /// <summary>Returns the arguments with each option in the one form that the parser reads correctly.</summary>
    /// <param name="args">Starts with the name of the command. Unknown options stay, for the parser to report.</param>
    /// <param name="command">Its option class.</param>
    /// <exception cref="InputException">A value is missing, isn't allowed, or contradicts another.</exception>
    public static string[] Normalize(string[] args, Type command)
    {
        string[] beforeEnd = [.. args.Skip(1).TakeWhile(word => word != "--")];
        if (beforeEnd.Contains("--help") || beforeEnd.Contains("-h"))
            return [args[0], "--help"];
        var check = new OptionCheck(command, beforeEnd);
        while (check._waiting.TryDequeue(out var word))
            check.Read(word);
        var options = check._values.SelectMany(given => Format(given.Key, given.Value));
        // The options come last, so that one with several values can't take a positional argument.
        return [args[0], .. check._others, .. options, .. args.Skip(beforeEnd.Length + 1)];
    }

    private void Read(string word)
    {
        if (!IsOption(word))
            _others.Add(word);
        else if (word[1] != '-')
            ReadLetters(word[1..]);
        else if (word[2..].Split('=', 2) is var parts && _options.Find(o => o.Name == parts[0]) is { } option)
            Add(option, parts.ElementAtOrDefault(1));
        else
            _others.Add(word);
    }

    /// <summary>Reads <c>-q</c>, <c>-qo DIR</c>, <c>-oDIR</c> and <c>-o=DIR</c>, without the dash.</summary>
    private void ReadLetters(string letters)
    {
        var rest = letters[1..];
        if (_options.Find(o => o.Attribute.ShortName == letters[..1]) is not { } option)
        {
            _others.Add("-" + letters);
        }
        else if (option.IsFlag && rest is [not '=', ..])
        {
            Add(option, "true");
            ReadLetters(rest);
        }
        else
        {
            Add(option, rest switch { "" => null, ['=', .. var value] => value, _ => rest });
        }
    }

    /// <param name="value">Null unless it is in the same argument as the option.</param>
    private void Add(Option option, string? value)
    {
        var next = value is null && _waiting.TryPeek(out var word) ? word : null;
        if (option.IsFlag)
        {
            if (value?.ToLowerInvariant() is not (null or "true" or "false") || bool.TryParse(next, out _))
                throw new InputException($"--{option.Name} takes no value. To turn it off, leave it out.");
            value = value?.ToLowerInvariant() ?? "true";
        }
        else if (next is not null && !IsOption(next))
        {
            value = _waiting.Dequeue();
        }

        // An unset variable of the shell leaves no value, or an empty one.
        if (value is null)
            throw new InputException($"--{option.Name} needs {option.ValueName}.");
        if (value.AsSpan().Trim(" ,").IsEmpty && !CanBeEmpty.Contains(option.Name))
            throw new InputException($"--{option.Name} needs {option.ValueName}, but is empty.");
        if (!_values.TryAdd(option, [value]))
            _values[option].Add(value);
    }

    private static IEnumerable<string> Format(Option option, List<string> values)
    {
        var name = "--" + option.Name;
        if (option.Type == typeof(IEnumerable<string>))
            return values.SelectMany(value => new[] { name, value });
        if (!option.IsFlag && ListOptions.Contains(option.Name))
            return [name, string.Join(',', values)];
        if (values.Distinct().Count() > 1)
            throw new InputException($"{name} takes one value, but this command has several. Keep one of them.");
        if (option.IsFlag)
            return values[0] == "true" ? [name] : [];
        return [name, values[0]];
    }

    /// <summary>A single dash means standard input, and one before a digit is a sign.</summary>
    private static bool IsOption(string word) => word is ['-', not (>= '0' and <= '9'), ..];

    private sealed class Option(OptionAttribute attribute, Type type)
    {
        public OptionAttribute Attribute => attribute;

        public Type Type => type;

        public string Name => attribute.LongName;

        public string ValueName => attribute.MetaValue is [_, ..] name ? name : Name.ToUpperInvariant();

        public bool IsFlag => type == typeof(bool);
    }
}
