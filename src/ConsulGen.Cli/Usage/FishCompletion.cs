namespace ConsulGen.Cli;

/// <summary>Completion for fish 3.0 and newer.</summary>
internal static class FishCompletion
{
    private const string Head = """
        # fish completion for consulgen; made by: consulgen completion fish

        function __consulgen_no_command
            test (count (commandline -opc)) -eq 1
        end

        function __consulgen_command
            set -l words (commandline -opc)
            test (count $words) -ge 2; and test $words[2] = $argv[1]
        end

        complete -c consulgen -f

        """;

    public static string Script(ProgramUsage usage)
    {
        var text = new TextBuilder().Append(Head);
        foreach (var option in ProgramUsage.Options)
            text.Line(Rule("__consulgen_no_command", Option(option)));
        foreach (var command in usage.Commands)
        {
            text.Line().Line(Rule("__consulgen_no_command", $"-a {command.Name} -d {Quote(command.Help)}"));
            var only = Quote("__consulgen_command " + command.Name);
            foreach (var option in command.Options)
                text.Line(Rule(only, Option(option)));
            foreach (var argument in command.Values.Select(v => Argument(v.Argument)).Distinct())
                text.Line(Rule(only, argument));
        }

        return text.ToString();
    }

    private static string Rule(string condition, string rest) => $"complete -c consulgen -n {condition} {rest}";

    private static string Option(OptionUsage option)
    {
        var argument =
            option.Argument is null ? ""
            : option.Argument.Kind == ArgumentKind.File ? "-r -F "
            : $"-x {Argument(option.Argument)} ";
        return $"{(option.Short is { } letter ? $"-s {letter} " : "")}-l {option.Long} {argument}-d "
            + $"{Quote(option.Help)}".Replace("  ", " ", StringComparison.Ordinal);
    }

    private static string Argument(ArgumentUsage argument) =>
        argument.Kind switch
        {
            ArgumentKind.Choice => "-a " + Quote(string.Join(' ', argument.Choices)),
            ArgumentKind.Directory => "-a '(__fish_complete_directories)'",
            ArgumentKind.File => "-F",
            _ => "",
        };

    // In fish, a backslash is special even in single quotes.
    private static string Quote(string word) =>
        $"'{word.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("'", "\\'", StringComparison.Ordinal)}'";
}
