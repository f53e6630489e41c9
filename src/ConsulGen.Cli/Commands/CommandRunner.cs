using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

/// <summary>Parses the command line and runs the command.</summary>
internal static class CommandRunner
{
    public static int Run(string[] args, CliContext streams)
    {
        var context = streams.WithSanitizedOutput();
        try
        {
            using var git = new GitSession();
            var code = Dispatch(args, context with { Git = git });
            context.Out.Flush();
            return code;
        }
        catch (Exception e) when (e is InputException or ApiException)
        {
            return Fail(context, e.Message, ExitCode.Usage);
        }
        catch (DeployException e)
        {
            return Fail(context, e.Message, ExitCode.GateFails, e.Details.Length == 0 ? "" : "\n" + e.Details);
        }
        catch (BundleWriteException e)
        {
            return Fail(context, e.Message, ExitCode.Usage);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            // Standard output is closed or full.
            return Fail(context, e.Message, ExitCode.Usage);
        }
        catch (Exception e)
        {
            var message = $"This is a bug in ConsulGen. Please report it: {e.GetType().Name}: {e.Message}";
            return Fail(context, message, ExitCode.Defect, "\n" + e.StackTrace);
        }
    }

    private static int Dispatch(string[] args, CliContext context)
    {
        if (args is ["--version" or "version", ..])
        {
            context.Out.WriteLine(ProgramVersion.Long());
            return ExitCode.Ok;
        }

        using var parser = new Parser(settings =>
        {
            settings.GetoptMode = true;
            settings.CaseInsensitiveEnumValues = true;
            settings.HelpWriter = null;
            settings.AutoHelp = false;
            settings.AutoVersion = false;
        });
        var candidates = AllCommands.FindOptions(args.FirstOrDefault());
        // A command that starts Ansible passes on what follows --.
        var launchers = candidates.Where(type => type.IsAssignableTo(typeof(IStartsAnsible)));
        var hasRest = args.Contains("--") && launchers.Any(type => ProgramUsage.Verb(type).Name == args[0]);
        var end = hasRest ? Array.IndexOf(args, "--") : args.Length;
        var words = candidates is [var command] ? OptionCheck.Normalize(args[..end], command) : args;
        var result = parser.ParseArguments(words, candidates);
        if (result.Value is IStartsAnsible launcher)
            launcher.Rest = [.. args.Skip(end + 1)];
        if (result.Value is not CommandOptions options)
            return ShowHelpOrUsageError(words, [.. result.Errors], context);
        return Run(options, context);
    }

    private static int Run(CommandOptions options, CliContext context)
    {
        if (options.ExtraArguments.FirstOrDefault() is { } extra)
        {
            var command = ProgramUsage.Command(options.GetType());
            var accepted = string.Join(' ', command.Values.Select(v => v.Argument.Name).DefaultIfEmpty("options"));
            throw new InputException($"Unexpected argument \"{extra}\". {command.Name} accepts only {accepted}.");
        }

        if (options is LauncherOptions)
            EngineProcess.RequireUnix($"`{ProgramUsage.Verb(options.GetType()).Name}`");
        PathArguments.Resolve(options);
        return AllCommands.Run(options, context);
    }

    /// <summary>
    /// Prints the help or a usage error. No option class has <c>--help</c>, so the parser reports it as an error too.
    /// </summary>
    private static int ShowHelpOrUsageError(string[] args, List<Error> errors, CliContext context)
    {
        var usage = AllCommands.Usage();
        var command = usage.Commands.FirstOrDefault(c => c.Name == args.FirstOrDefault());
        switch (errors[0])
        {
            case BadVerbSelectedError { Token: "--help" or "-h" }:
            case not null when errors.Exists(e => e is UnknownOptionError { Token: "help" or "h" }):
                context.Out.Write(command is null ? HelpPage.Write(usage) : HelpPage.Write(command));
                return ExitCode.Ok;
            case NoVerbSelectedError:
                context.Error.Write(HelpPage.Write(usage));
                return ExitCode.Usage;
        }

        Fail(context, UsageProblem.Describe(errors[0], args, command, usage), ExitCode.Usage);
        context.Error.WriteLine(
            command is null
                ? "Run 'consulgen help' to see all commands."
                : $"Run 'consulgen help {command.Name}' for options and examples."
        );
        return ExitCode.Usage;
    }

    private static int Fail(CliContext context, string message, int code, string trace = "")
    {
        try
        {
            context.Error.Write($"consulgen: {SafeText.Sanitize(message)}{trace}\n");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            // Nobody reads the error any more, but the exit code still shows it.
        }

        return code;
    }
}
