using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using CommandLine;

namespace ConsulGen.Cli.Commands;

[Example("consulgen exec prod.yml -- consul members")]
[Example("consulgen exec prod.yml --token management -- consul snapshot save ~/prod.snap")]
[Example("consulgen exec prod.yml")]
[CommandGroup("Run a cluster")]
[Verb("exec", HelpText = "Run the command after --, or your shell, with the variables that lead to the cluster.")]
internal sealed class ExecOptions : LauncherOptions
{
    [Option("token", MetaValue = "NAME", HelpText = "management, or one of the inventory. Default: a read-only one.")]
    public string? Token { get; set; }

    [Option("datacenter", MetaValue = "NAME", HelpText = "Default: the primary datacenter.")]
    public string? Datacenter { get; set; }

    [Option('K', "ask-become-pass", HelpText = "Ask for the sudo password.")]
    public bool AskBecomePass { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [("token", Token), ("datacenter", Datacenter)];
}

internal static class ExecCommand
{
    /// <returns>The exit code of the user's command, if it has started.</returns>
    public static int Run(ExecOptions options, CliContext context)
    {
        var command = options.Rest;
        options.Rest = options.AskBecomePass ? ["--ask-become-pass"] : [];
        using var workspace = Workspace.Open(options, context);
        int? exitCode = null;
        var launcher = new Launcher(workspace, options, context);
        launcher.RunSession = variables =>
        {
            if (command.IsEmpty)
                context.Note($"This shell can reach {workspace.Topology.Name}. To end the session, type exit.");
            var shell = context.Variable("SHELL") is { Length: > 0 } own ? own : "/bin/sh";
            exitCode = RunProgram(command.IsEmpty ? [shell] : [.. command], variables, context);
        };
        launcher.Report(launcher.Run("exec"));
        return exitCode ?? ExitCode.GateFails;
    }

    /// <summary>
    /// Runs the user's program, and passes SIGHUP and SIGTERM on to it. Ctrl-C reaches the program directly from the
    /// terminal.
    /// </summary>
    private static int RunProgram(string[] command, Dictionary<string, string> variables, CliContext context)
    {
        var start = new ProcessStartInfo(command[0], command[1..]);
        variables["TERM"] = context.TerminalType;
        foreach (var (name, value) in variables)
            if (value.Length == 0)
                start.Environment.Remove(name);
            else
                start.Environment[name] = value;
        try
        {
            using var process = Process.Start(start)!;
            using var quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, signal => signal.Cancel = true);
            using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, PassOn);
            using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, PassOn);
            process.WaitForExit();
            return process.ExitCode;

            void PassOn(PosixSignalContext signal) => process.Signal(signal.Signal);
        }
        catch (Win32Exception e)
        {
            const int NoSuchFile = 2;
            var problem =
                e.NativeErrorCode == NoSuchFile && !command[0].Contains('/', StringComparison.Ordinal)
                    ? $"`{command[0]}` isn't on this machine's PATH."
                    : $"Can't run {command[0]}: {Marshal.GetPInvokeErrorMessage(e.NativeErrorCode)}.";
            context.Error.Write($"consulgen: {problem}\n");
            return ExternalProgram.NotFound;
        }
    }
}
