using System.ComponentModel;
using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>Runs another program without a shell, and collects what it prints, up to a limit.</summary>
internal static class ExternalProgram
{
    /// <summary>What shells return for a program that they can't start.</summary>
    public const int NotFound = 127;

    /// <summary>The exit code of a program that was stopped because it printed too much.</summary>
    public const int TooMuchOutput = int.MinValue;

    private const int DefaultMaxBytes = 64 * 1024 * 1024;

    public sealed record Result(int ExitCode, byte[] Bytes, string Error)
    {
        public string Output => Encoding.UTF8.GetString(Bytes);
    }

    /// <param name="input">For standard input. With null, the program can ask the user for a password.</param>
    /// <param name="readOutput">Reads a large output while the program writes it. The result then has none.</param>
    /// <param name="maxBytes">The limit for standard output, and that for standard error.</param>
    public static Result Run(
        ProcessStartInfo start,
        string? input = null,
        Action<Stream>? readOutput = null,
        int maxBytes = DefaultMaxBytes
    )
    {
        start.RedirectStandardInput = input is not null;
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = TryStart(start);
        if (process is null)
            return new Result(NotFound, [], DescribeMissing(start));
        var output = ReadOrStop(process, process.StandardOutput, stream =>
        {
            readOutput?.Invoke(stream);
            return stream.ReadUpTo(maxBytes);
        });
        var error = ReadOrStop(process, process.StandardError, stream => stream.ReadUpTo(maxBytes));
        if (input is not null)
            Send(process, input);
        var (bytes, errorBytes) = (output.GetAwaiter().GetResult(), error.GetAwaiter().GetResult());
        process.WaitForExit();
        return bytes is null || errorBytes is null
            ? new Result(TooMuchOutput, [], $"{start.FileName} has printed more than {maxBytes / 1024 / 1024} MB.")
            : new Result(process.ExitCode, bytes, Encoding.UTF8.GetString(errorBytes).Trim());
    }

    /// <returns>Null if the program isn't installed.</returns>
    public static Process? TryStart(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start);
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    public static string DescribeMissing(ProcessStartInfo start) =>
        $"{start.FileName} is not installed, or not in the PATH.";

    /// <summary>Stops the program unless the output is read whole. Otherwise, it would wait forever.</summary>
    private static Task<byte[]?> ReadOrStop(Process process, StreamReader output, Func<Stream, byte[]?> read) =>
        Task.Factory.StartNew(
            () =>
            {
                byte[]? bytes = null;
                try
                {
                    return bytes = read(output.BaseStream);
                }
                finally
                {
                    if (bytes is null)
                        process.Kill(entireProcessTree: true);
                    output.Dispose();
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

    private static void Send(Process process, string input)
    {
        try
        {
            using var stream = process.StandardInput.BaseStream;
            stream.Write(Encoding.UTF8.GetBytes(input));
        }
        catch (IOException)
        {
            // The program has ended without reading. Its exit code and message say why.
        }
    }
}
