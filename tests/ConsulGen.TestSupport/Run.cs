using System.ComponentModel;
using System.Diagnostics;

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
        using var process = Start(program, arguments, directory, environment);
        // On a thread of its own, because the program can print more than a pipe holds before it has read its input.
        var sending = Task.Factory.StartNew(() => Send(process, input), TaskCreationOptions.LongRunning);
        try
        {
            var limit = TimeSpan.FromMinutes(minutes);
            var (output, error) = process.ReadAllBytes(limit);
            if (!process.WaitForExit(limit))
                throw new TimeoutException($"{program} is still running.");
            sending.Wait();
            return new ProgramResult(process.ExitCode, Utf8.GetString(output), Utf8.GetString(error));
        }
        catch (TimeoutException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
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

    private static void Send(Process process, string input)
    {
        try
        {
            using var stream = process.StandardInput.BaseStream;
            stream.Write(Utf8.GetBytes(input));
        }
        catch (IOException)
        {
            // The program has ended without reading.
        }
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
            catch (Win32Exception e) when (e.NativeErrorCode == TextFileBusy)
            {
                Thread.Sleep(5);
            }
        }
    }
}
