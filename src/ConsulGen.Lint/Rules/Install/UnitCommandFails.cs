using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>"Command lines" in systemd.service(5).</remarks>
internal sealed class UnitCommandFails : AgentRule
{
    private static readonly string[] Directives =
        ["ExecReload", "ExecStartPost", "ExecStartPre", "ExecStop", "ExecStopPost"];

    private static readonly string[] Subcommands = ["leave", "members", "reload", "validate"];

    protected override void Check(Agent agent, Report report)
    {
        var service = agent.Systemd.Map("Service");
        if (service.IsEmpty || !agent.Install.Systemd)
            return;
        foreach (var directive in Directives)
            foreach (var command in service[directive]?.Leaves().OfType<ScalarValue>() ?? [])
                CheckCommand(directive, command.Text, agent.SpanOf(command), report);
    }

    private static void CheckCommand(string directive, string command, SourceSpan span, Report report)
    {
        // Quotes can hold the script of a shell, and with the prefix `|`, systemd 258 and later run one.
        if (command.AsSpan().ContainsAny('"', '\'') || command.StartsWith('|'))
            return;
        var words = command.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        if (words is not [var program, .. var arguments])
            return;
        var name = Path.GetFileName(program.TrimStart('-', '+', '!'));
        if (Array.Find(arguments, IsShellSyntax) is { } syntax)
            report(
                span,
                $"`{directive}` passes `{syntax.Truncate()}` to its program as text, because systemd runs no shell.",
                "Write `/bin/sh -c '…'` around the command.",
                condition: "shell-syntax"
            );
        else if (name == "kill" && !NamesProcess(arguments))
            report(
                span,
                $"`{directive}` always fails, because `kill` gets no process.",
                "Add `$MAINPID`. If a shell's here-document writes the unit, write `\\$MAINPID` there.",
                condition: "no-process"
            );
        else if (name == "kill" && IsUnsetProcess(arguments[^1]))
            report(
                span,
                $"`{directive}` fails, because systemd doesn't set `{arguments[^1].Truncate()}`.",
                "Write `$MAINPID`.",
                condition: "unset-variable"
            );
        else if (name == "consul" && arguments is [var typed, ..] && FindSubcommand(typed) is { } meant)
            report(
                span,
                $"`{directive}` always fails, because Consul has no command `{typed.Truncate()}`.",
                $"Did you mean `{meant}`?",
                condition: "unknown-command"
            );
    }

    private static string? FindSubcommand(string typo) =>
        Array.Find(Subcommands, command => Suggestion.IsOneEditAway(typo, command));

    /// <summary>Such as <c>$PID</c>. A unit's own variables can't hold the ID of a process that starts later.</summary>
    private static bool IsUnsetProcess(string word) =>
        word is ['$', not '$', ..] and not ("$MAINPID" or "${MAINPID}")
        && word.TrimEnd('}').EndsWith("PID", StringComparison.OrdinalIgnoreCase);

    private static bool IsShellSyntax(string word) =>
        word is "|" or "||" or "&&" or ['>' or '`', ..] or ['2' or '&', '>', ..] or ['$', '(', ..];

    private static bool NamesProcess(string[] arguments) =>
        arguments is ["-s" or "--signal", _, .. var rest]
            ? rest.Length > 0
            : arguments.Length > 1 || arguments is [not ['-', ..]];
}
