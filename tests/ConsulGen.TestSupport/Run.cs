using System.ComponentModel;
using System.Diagnostics;
using CliWrap;
using CliWrap.Buffered;

namespace ConsulGen.Tests.Support;

/// <summary>The output and exit code of a program.</summary>
internal sealed record ProgramResult(int ExitCode, string Out, string Error)
{
    public string[] Lines => Out.TrimEnd('\n').Split('\n');
}

internal static class Run
{
    /// <summary>Linux's error number for starting a program that another process has open for writing.</summary>
    private const int TextFileBusy = 26;

    /// <summary>Runs a program without a shell. After the time limit, it is killed with its children.</summary>
    /// <param name="environment">Additional variables.</param>
    public static ProgramResult Program(
        string program,
        IEnumerable<string> arguments,
        string input = "",
        string? directory = null,
        int minutes = 3,
        IEnumerable<(string Name, string Value)>? environment = null
    )
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(minutes));
        var command = new Command(Locate(program))
            .WithArguments(arguments)
            .WithWorkingDirectory(directory ?? DefaultDirectory)
            .WithEnvironmentVariables(variables =>
            {
                variables.Set("PATH", DeclaredProgramsAttribute.SearchPath);
                foreach (var (name, value) in environment ?? [])
                    variables.Set(name, value);
            })
            .WithStandardInputPipe(PipeSource.FromString(input, Utf8))
            .WithValidation(CommandResultValidation.None);
        // On the thread pool, so that a test's synchronization context can't deadlock.
        var result = Started(() =>
            Task.Run(() => command.ExecuteBufferedAsync(Utf8, timeout.Token).Task).GetAwaiter().GetResult()
        );
        return new ProgramResult(result.ExitCode, result.StandardOutput, result.StandardError);
    }

    /// <summary>Starts a program that runs until the caller kills it.</summary>
    public static Process Start(
        string program,
        IEnumerable<string> arguments,
        string? directory = null,
        IEnumerable<(string Name, string Value)>? environment = null
    )
    {
        var start = new ProcessStartInfo(Locate(program), arguments)
        {
            WorkingDirectory = directory ?? DefaultDirectory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = Utf8,
            StandardOutputEncoding = Utf8,
            StandardErrorEncoding = Utf8,
        };
        start.Environment["PATH"] = DeclaredProgramsAttribute.SearchPath;
        foreach (var (name, value) in environment ?? [])
            start.Environment[name] = value;
        return Started(() => Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start"));
    }

    private static string Locate(string program) =>
        OperatingSystem.IsLinux() && !program.Contains('/', StringComparison.Ordinal)
            ? Programs.Path(program)
            : program;

    /// <summary>Not the current directory: another test may change it, and then delete it.</summary>
    private static string DefaultDirectory => AppContext.BaseDirectory;

    private static UTF8Encoding Utf8 { get; } = new(encoderShouldEmitUTF8Identifier: false);

    /// <summary>Tries again if a new script is still open in a process that another test is starting.</summary>
    private static T Started<T>(Func<T> start)
    {
        while (true)
        {
            try
            {
                return start();
            }
            catch (Win32Exception e) when ((e.InnerException as Win32Exception ?? e).NativeErrorCode == TextFileBusy)
            {
                Thread.Sleep(5);
            }
        }
    }
}
