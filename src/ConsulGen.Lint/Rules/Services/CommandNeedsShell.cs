namespace ConsulGen.Lint;

/// <remarks>agent/exec and agent/watch_handler.go; github.com/hashicorp/consul issues 1358 and 3726.</remarks>
internal sealed class CommandNeedsShell()
    : LintRule("command-needs-shell", Severity.Warning, "A check or watch has a command line, but no shell to run it")
{
    private const string Help =
        "Write the program and its arguments as a list, such as `args: [/opt/run.sh, --quiet]`. For pipes or "
            + "variables, write `args: [sh, -c, \"your command\"]`.";

    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            var agent = defined.Agent;
            foreach (var check in defined.Checks)
                CheckArgs(agent, check, "check", report);
            foreach (var watch in agent.Watches)
            {
                CheckArgs(agent, watch.Definition, "watch", report);
                if (watch.ShellCommand is { } command && !MayHaveShell(agent))
                    report(
                        agent.PlaceOf(command),
                        $"Consul runs `handler` in the login shell of the user `{agent.Install.User}`. This user has "
                            + $"no login shell, so the watch fails.",
                        Help
                    );
            }
        }
    }

    private static void CheckArgs(Agent agent, MapValue definition, string kind, Report report)
    {
        var program = definition["args"] is ListValue { Items: [var first, ..] } ? first : definition["args"];
        if (program is ScalarValue { Text: var text } && IsCommandLine(text))
            report(
                agent.PlaceOf(program),
                $"This {kind} always fails, because Consul uses the whole command line as the name of a program.",
                Help
            );
        else if (definition["args"] is ListValue args && FindProblem(args) is { } problem)
            report(agent.PlaceOf(args), $"This {kind} doesn't run as intended, because {problem}.", Help);
    }

    private static string? FindProblem(ListValue list) =>
        list.Items.Select(i => $"{i}").ToArray() switch
        {
            // A script can use the other items as $0, $1 and so on.
            [var shell, "-c", var script, _, ..] when IsShell(shell) && !script.AsSpan().Contains('$') =>
                "the shell runs only the first item after `-c`, and ignores the rest",
            [var program, .. var args] when !StartsShell(program) && args.FirstOrDefault(IsShellSyntax) is { } syntax =>
                $"Consul passes `{TruncatedText.Truncate(syntax)}` to the program as an argument",
            [['~' or '$', ..], ..] => "Consul doesn't expand `~` or variables in the path of the program",
            _ => null,
        };

    private static bool IsShell(string program) => program.Split('/')[^1] is "sh" or "bash" or "dash";

    /// <summary>These programs join their arguments, and pass them to a shell.</summary>
    private static bool StartsShell(string program) =>
        IsShell(program)
        || program.Split('/', '\\')[^1].Split('.')[0].ToLowerInvariant() is "ssh" or "cmd" or "powershell" or "pwsh";

    private static bool IsShellSyntax(string argument) => argument is "|" or "||" or "&&" or "2>&1" or ">/dev/null";

    /// <summary>False for a directory with a space in its name, such as <c>/opt/my app/check</c>.</summary>
    private static bool IsCommandLine(string text) =>
        text.Split(' ', 2, StringSplitOptions.RemoveEmptyEntries) is [var program, var rest]
        && (
            !program.AsSpan().ContainsAny('/', '\\')
            || !rest.AsSpan().ContainsAny('/', '\\')
            || rest[0] is '-' or '/'
            || rest.Contains("://", StringComparison.Ordinal)
        );

    /// <summary>systemd sets <c>SHELL</c> to the user's login shell, unless the unit sets the variable.</summary>
    private static bool MayHaveShell(Agent agent) =>
        agent is { IsManaged: false } or { Install: { Supervisor: true } or { User: "root" } }
        || agent.Systemd.At("Service", "Environment") is not null
        || agent.Systemd.At("Service", "EnvironmentFile") is not null;
}
