using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Explains in one line what is wrong with a command line, and suggests a correction.</summary>
internal static class UsageProblem
{
    /// <summary>Commands that other tools have, with the command here that does the same.</summary>
    public static readonly IReadOnlyDictionary<string, string> Synonyms = new Dictionary<string, string>(
        StringComparer.OrdinalIgnoreCase
    )
    {
        ["check"] = "lint",
        ["test"] = "lint",
        ["validate"] = "lint",
        ["verify"] = "lint",
        ["compile"] = "build",
        ["gen"] = "build",
        ["generate"] = "build",
        ["render"] = "build",
        ["write"] = "build",
        ["deploy"] = "apply",
        ["install"] = "apply",
        ["health"] = "status",
        ["history"] = "status --history",
        ["log"] = "status --history",
        ["reboot"] = "restart --reboot",
        ["drift"] = "apply --check",
        ["compare"] = "plan",
        ["diff"] = "plan",
        ["preview"] = "plan",
        ["upgrade"] = "plan",
        ["get"] = "inspect",
        ["list"] = "inspect",
        ["show"] = "inspect",
        ["create"] = "init",
        ["new"] = "init",
        ["certs"] = "secrets",
        ["renew"] = "secrets",
        ["rotate"] = "secrets",
        ["tls"] = "secrets",
        ["convert"] = "import",
        ["docs"] = "explain",
        ["rules"] = "explain",
    };

    /// <summary>Commands that can lose data. They are never suggested, because a suggestion is only a guess.</summary>
    private static readonly ImmutableArray<string> Destructive = ["destroy", "recover", "restore"];

    /// <param name="command">Null if the command is unknown.</param>
    public static string Describe(Error error, IReadOnlyList<string> args, CommandUsage? command, ProgramUsage usage) =>
        error switch
        {
            BadVerbSelectedError bad => DescribeUnknownCommand(bad.Token, usage),
            UnknownOptionError unknown => $"{command?.Name} has no option {Dashed(unknown.Token)}."
                + (unknown.Token.Length == 1 ? "" : SuggestOption(unknown.Token, command, usage)),
            MissingRequiredOptionError missing when missing.NameInfo.LongName.Length > 0 =>
                $"{command?.Name} needs {Dashed(missing.NameInfo.LongName)} {Find(missing, command)?.Argument?.Name}.",
            MissingRequiredOptionError => $"{command?.Name} needs "
                + $"{string.Join(" and ", command?.Values.Where(v => v.Required).Select(v => v.Argument.Name) ?? [])}.",
            BadFormatConversionError wrong
                when Find(wrong, command) is { Argument.Choices: { IsEmpty: false } choices } option =>
                $"Unknown value {Quoted(FindOptionValue(option, args))} for --{option.Long}. "
                    + Suggestion.DescribeChoices(FindOptionValue(option, args) ?? "", choices),
            NamedError named =>
                $"Can't read {Quoted(Find(named, command) is { } option ? FindOptionValue(option, args) : null)} "
                    + $"for {Dashed(named.NameInfo.LongName)}.",
            _ => $"Can't read this command line ({error.Tag}).",
        };

    public static string DescribeUnknownCommand(string name, ProgramUsage usage)
    {
        var suggestion = Synonyms.TryGetValue(name, out var synonym)
            ? $" Did you mean {synonym}?"
            : DidYouMean(name, usage.Commands.Select(command => command.Name).Except(Destructive));
        return $"Unknown command \"{name}\".{suggestion}";
    }

    /// <summary>Names a similar option of this command, or else the only other command that has this one.</summary>
    private static string SuggestOption(string name, CommandUsage? command, ProgramUsage usage)
    {
        if (DidYouMean(Dashed(name), command?.Options.Select(o => "--" + o.Long) ?? []) is [_, ..] similar)
            return similar;
        var others = usage.Commands.Where(c => c.Options.Any(o => o.Long == name)).Select(c => c.Name);
        return others.Except(Destructive).ToList() is [var other] ? $" It is an option of {other}." : "";
    }

    private static string DidYouMean(string word, IEnumerable<string> known) =>
        Suggestion.ForArgument(word, [.. known]) is { } close ? $" Did you mean {close}?" : "";

    private static string Dashed(string option) => option.Length == 1 ? "-" + option : "--" + option;

    private static string Quoted(string? value) => value is null ? "the value" : $"\"{value}\"";

    private static OptionUsage? Find(NamedError error, CommandUsage? command) =>
        command?.Options.FirstOrDefault(o => o.Long == error.NameInfo.LongName);

    /// <summary>The argument after an option's long name. Null if it isn't found.</summary>
    private static string? FindOptionValue(OptionUsage option, IReadOnlyList<string> args) =>
        args.SkipWhile(word => word != "--" + option.Long).ElementAtOrDefault(1);
}
