using CommandLine;

namespace ConsulGen.Cli;

/// <summary>Parses the command line and runs the command.</summary>
internal static class CommandRunner
{
    public static int Run(string[] args, CliContext streams)
    {
        var context = streams.Printed();
        try
        {
            var code = Dispatch(args, context);
            context.Out.Flush();
            return code;
        }
        catch (InputException e)
        {
            return Fail(context, e.Message, ExitCode.Usage);
        }
        catch (BundleWriteException e)
        {
            return Fail(context, e.Message, ExitCode.Usage);
        }
        catch (BrokenPipeException)
        {
            // Only the language server gets here, when its editor has closed.
            return ExitCode.Ok;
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
        using var parser = new Parser(settings =>
        {
            settings.HelpWriter = null;
            settings.CaseInsensitiveEnumValues = true;
            settings.AutoVersion = true;
            settings.AllowMultiInstance = true;
        });
        args =
        [
            .. args.TakeWhile(a => a != "--").Select(a => a == "-h" ? "--help" : a),
            .. args.SkipWhile(a => a != "--"),
        ];
        // CommandLineParser answers "help COMMAND" with the list of commands, and doesn't accept --help after a file.
        if (args is ["help", var named] && !named.StartsWith('-'))
            args = [named, "--help"];
        else if (args is [[not '-', ..] command, ..] && args.TakeWhile(a => a != "--").Contains("--help"))
            args = [command, "--help"];
        args = [.. args.Select((arg, i) => i == 0 ? arg : RenamedOptions.Current(arg))];
        // An option with many values also takes the arguments after it, unless its separator is in the value.
        args = [.. args.Select((arg, i) => i > 0 && args[i - 1] == "--fail" ? arg + SimulateOptions.Separator : arg)];
        var result = parser.ParseArguments(args, AllCommands.OptionsFor(args.FirstOrDefault()));
        return result.MapResult(
            options =>
                DescribeExtraArgument(args, options) is { } problem
                    ? Fail(context, problem, ExitCode.Usage)
                    : AllCommands.Run(options, context),
            errors => Help(args, errors.ToList(), context)
        );
    }

    private static string? DescribeExtraArgument(string[] args, object options)
    {
        var command = ProgramUsage.Command(options.GetType());
        if (ExtraArguments.First(args, command) is not { } first)
            return null;
        return $"Unexpected argument \"{first}\". {command.Name} accepts only "
            + $"{string.Join(' ', command.Values.Select(v => v.Argument.Name).DefaultIfEmpty("options"))}.";
    }

    private static int Help(string[] args, List<Error> errors, CliContext context)
    {
        if (errors.Exists(e => e.Tag == ErrorType.VersionRequestedError))
            return Say(ProgramVersion.Long());
        var usage = AllCommands.Usage();
        var command = args is [var name, ..] ? usage.Commands.FirstOrDefault(v => v.Name == name) : null;
        var isAsked = errors.Exists(e => e.Tag is ErrorType.HelpRequestedError or ErrorType.HelpVerbRequestedError);
        if (isAsked && (command is not null || args is ["--help" or "help", ..]))
            return Say(command is null or { Name: "help" } ? HelpPage.Write(usage) : HelpPage.Write(command));
        if (errors[0].Tag == ErrorType.NoVerbSelectedError)
        {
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

        int Say(string text)
        {
            context.Out.Write(text.TrimEnd('\n') + "\n");
            context.Out.Flush();
            return ExitCode.Ok;
        }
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
