using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>What a command uses of its surroundings: streams, the clock, variables and Git.</summary>
internal sealed record CliContext(TextReader In, TextWriter Out, TextWriter Error)
{
    /// <summary>Whether to color findings with <c>--color auto</c>.</summary>
    public bool OutputSupportsColor { get; init; }

    /// <summary>The progress line, which shows nothing unless standard error is a terminal.</summary>
    public ProgressLine Progress { get; init; } = new(TextWriter.Null, TextWriter.Null, TimeProvider.System);

    /// <summary>Whether a person can answer questions.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>The columns of the terminal. Null if standard error is none.</summary>
    public Func<int>? TerminalWidth { get; init; }

    /// <summary>The variable <c>TERM</c>, which this process has removed from its own environment.</summary>
    public string TerminalType { get; init; } = "";

    public bool IsQuiet { get; init; }

    /// <summary>Starts no process until it is used. Whoever runs a command sets a new one, and disposes it.</summary>
    public GitSession Git { get; init; } = new();

    /// <summary>
    /// A file such as a baseline, which is not part of the inventory even if it is in the same directory.
    /// </summary>
    public string? CustomFile { get; init; }

    /// <summary>For secrets, plans and deployments. No bundle depends on the time or on the environment.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The date in UTC, such as <c>2027-01-31</c>.</summary>
    public string Today => Clock.GetUtcNow().ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    /// <inheritdoc cref="Clock"/>
    public Func<string, string?> Variable { get; init; } = Environment.GetEnvironmentVariable;

    /// <summary>Prints a line to standard error, unless <c>--quiet</c> is set.</summary>
    public void Note(string line)
    {
        if (!IsQuiet)
            Error.WriteLine(line);
    }

    /// <summary>Reports an unknown format.</summary>
    /// <returns>The exit code.</returns>
    public int RefuseFormat(string format, params IEnumerable<string> known)
    {
        Error.WriteLine($"consulgen: Unknown format \"{format}\". {Suggestion.DescribeChoices(format, [.. known])}");
        return ExitCode.Usage;
    }

    /// <summary>The same streams, with a filter for control characters.</summary>
    public CliContext WithSanitizedOutput() =>
        this with { Out = new SanitizingWriter(Out), Error = new SanitizingWriter(Error) };

    public static CliContext ForConsole()
    {
        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        var takesColor = SupportsColor();
        var terminalType = Environment.GetEnvironmentVariable("TERM") ?? "";
        // Remove TERM, or .NET's console would send an escape sequence to the terminal before the first output.
        if (!OperatingSystem.IsWindows())
            Environment.SetEnvironmentVariable("TERM", null);
        else if (!Console.IsOutputRedirected || !Console.IsErrorRedirected)
            SetCodePage(utf8);
        var error = new StreamWriter(StandardStream.Error(), utf8) { NewLine = "\n", AutoFlush = true };
        var context = new CliContext(
            StandardStream.Input().OpenText(),
            new StreamWriter(StandardStream.Output(), utf8, bufferSize: 8192) { NewLine = "\n" },
            error
        )
        {
            OutputSupportsColor = takesColor,
            TerminalType = terminalType,
        };
        if (Console.IsErrorRedirected)
            return context;
        var progress = new ProgressLine(error, context.Out, TimeProvider.System);
        return context with
        {
            Progress = progress,
            Out = progress.Guard(context.Out),
            Error = progress.Guard(error),
            IsInteractive = !Console.IsInputRedirected,
            TerminalWidth = () => Console.WindowWidth,
        };
    }

    /// <summary>Sets how a console of Windows shows bytes, until this process ends.</summary>
    private static void SetCodePage(Encoding encoding)
    {
        var before = Console.OutputEncoding;
        Console.OutputEncoding = encoding;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Console.OutputEncoding = before;
    }

    // NO_COLOR has priority over FORCE_COLOR, which has priority over the terminal (no-color.org, force-color.org).
    private static bool SupportsColor()
    {
        if (!string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR")))
            return false;
        if (!string.IsNullOrEmpty(Environment.GetEnvironmentVariable("FORCE_COLOR")))
            return true;
        return !Console.IsOutputRedirected
            && Environment.GetEnvironmentVariable("TERM") is { Length: > 0 } term
            && term != "dumb";
    }

    /// <summary>Decides whether standard output has colors, and lets their escape sequences through if so.</summary>
    public bool UseColor(ColorMode color)
    {
        var isWanted = color == ColorMode.Always || (color == ColorMode.Auto && OutputSupportsColor);
        if (Out is SanitizingWriter output)
            output.AllowsColor = isWanted;
        return isWanted;
    }
}
