using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using CommandLine;

namespace ConsulGen.Cli;

/// <summary>The kind of value that an option or argument accepts.</summary>
internal enum ArgumentKind
{
    Text,
    File,
    Directory,

    /// <summary>One of a fixed set.</summary>
    Choice,
}

/// <param name="Name">The name in the help, such as <c>DIR</c>.</param>
/// <param name="Choices">The accepted words. Empty if any text is accepted.</param>
internal sealed record ArgumentUsage(string Name, ArgumentKind Kind, ImmutableArray<string> Choices);

/// <param name="Short">Null without a short form.</param>
/// <param name="Argument">Null for a switch.</param>
internal sealed record OptionUsage(char? Short, string Long, string Help, ArgumentUsage? Argument, string? Default)
{
    /// <summary>Such as <c>-o</c> and <c>--output</c>.</summary>
    public IEnumerable<string> Spellings => Short is { } letter ? [$"-{letter}", "--" + Long] : ["--" + Long];
}

/// <param name="Repeats">Whether it accepts several values.</param>
internal sealed record ValueUsage(ArgumentUsage Argument, string Help, bool Required, bool Repeats);

internal sealed record CommandUsage(
    string Name,
    string Help,
    ImmutableArray<OptionUsage> Options,
    ImmutableArray<ValueUsage> Values
)
{
    public ImmutableArray<string> Examples { get; init; } = [];

    /// <summary>The heading in the program's help. Null for hidden commands.</summary>
    public string? Group { get; init; }

    /// <summary>The positional argument with this number. Null if there can't be one.</summary>
    public ValueUsage? Value(int number)
    {
        if (number < Values.Length)
            return Values[number];
        if (Values is [.., { Repeats: true } last])
            return last;
        return null;
    }
}

/// <summary>
/// The command line as the option classes define it. Help, completions and the manual page are generated from it.
/// </summary>
internal sealed record ProgramUsage(ImmutableArray<CommandUsage> Commands)
{
    public const string Summary = "Generate and check the configuration of a Consul cluster.";

    /// <summary>Every command accepts it.</summary>
    private static readonly OptionUsage HelpOption = new('h', "help", "Show help.", null, null);

    private static readonly OptionUsage VersionOption = new(null, "version", "Show the version.", null, null);

    /// <summary>Options that are accepted without a command.</summary>
    public static ImmutableArray<OptionUsage> Options => [HelpOption, VersionOption];

    /// <param name="commands">Option classes with <see cref="VerbAttribute"/>.</param>
    public static ProgramUsage FromOptions(IEnumerable<Type> commands) => new([.. commands.Select(Command)]);

    /// <exception cref="ArgumentException">The type isn't the option class of a command.</exception>
    public static VerbAttribute Verb(Type type) =>
        type.GetCustomAttribute<VerbAttribute>()
        ?? throw new ArgumentException($"{type.Name} is not a command", nameof(type));

    /// <param name="type">An option class with <see cref="VerbAttribute"/>.</param>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "AllCommands keeps all option classes whole.")]
    public static CommandUsage Command(Type type)
    {
        var command = Verb(type);
        // The command's own options come before inherited ones.
        var properties = type.GetProperties();
        return new CommandUsage(
            command.Name,
            command.HelpText,
            [
                .. properties
                    .Select(p => (Property: p, Option: p.GetCustomAttribute<OptionAttribute>()))
                    .Where(p => p.Option is { Hidden: false })
                    .Select(p => Option(p.Property, p.Option!)),
                HelpOption,
            ],
            [
                .. properties
                    .Select(p => (Property: p, Value: p.GetCustomAttribute<ValueAttribute>()))
                    .Where(p => p.Value is { Hidden: false })
                    .OrderBy(p => p.Value!.Index)
                    .Select(p => Value(p.Property, p.Value!)),
            ]
        )
        {
            Examples = [.. type.GetCustomAttributes<ExampleAttribute>().Select(e => e.Command)],
            Group = type.GetCustomAttribute<CommandGroupAttribute>()?.Name,
        };
    }

    private static OptionUsage Option(PropertyInfo property, OptionAttribute option) =>
        new(
            option.ShortName is [var letter] ? letter : null,
            option.LongName,
            option.HelpText,
            property.PropertyType == typeof(bool)
                ? null
                : Argument(property, Name(option.MetaValue, option.LongName), ArgumentKind.Text),
            property.PropertyType == typeof(bool) ? null : Text(option.Default)
        );

    private static ValueUsage Value(PropertyInfo property, ValueAttribute value) =>
        new(
            Argument(property, Name(value.MetaName, property.Name), ArgumentKind.File),
            value.HelpText,
            value.Required,
            property.PropertyType != typeof(string)
                && property.PropertyType.IsAssignableTo(typeof(System.Collections.IEnumerable))
        );

    private static ArgumentUsage Argument(PropertyInfo property, string name, ArgumentKind otherwise)
    {
        var choices = Choices(property);
        var kind =
            choices.Length > 0
                ? ArgumentKind.Choice
                : name switch
                {
                    "DIR" => ArgumentKind.Directory,
                    "FILE" => ArgumentKind.File,
                    "NAME" => ArgumentKind.Text,
                    _ => otherwise,
                };
        return new ArgumentUsage(name, kind, choices);
    }

    private static string Name(string given, string otherwise) =>
        given.Length > 0 ? given : otherwise.ToUpperInvariant();

    private static ImmutableArray<string> Choices(PropertyInfo property)
    {
        if (property.GetCustomAttribute<ChoicesAttribute>() is { } choices)
            return [.. choices.Names];
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        return type.IsEnum ? [.. Enum.GetNames(type).Select(n => n.ToLowerInvariant())] : [];
    }

    private static string? Text(object? value) =>
        value switch
        {
            Enum => value.ToString()?.ToLowerInvariant(),
            IFormattable number => number.ToString(null, System.Globalization.CultureInfo.InvariantCulture),
            _ => value?.ToString(),
        };
}

/// <summary>
/// The words that an option or value accepts, for completions and the manual page. Words that other code already lists
/// have their own subclass.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal class ChoicesAttribute(params string[] names) : Attribute
{
    public virtual IEnumerable<string> Names => names;
}

/// <summary>The command's heading in the program's help.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class CommandGroupAttribute(string name) : Attribute
{
    public string Name { get; } = name;
}

/// <summary>An example at the end of a command's help.</summary>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
internal sealed class ExampleAttribute(string command) : Attribute
{
    public string Command { get; } = command;
}
