using System.ComponentModel;
using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>Runs another program without a shell, and collects what it prints.</summary>
internal static class ExternalProgram
{
    /// <summary>What shells return for a program that they can't start.</summary>
    public const int NotFound = 127;

    public sealed record Result(int ExitCode, byte[] Bytes, string Error)
    {
        public string Output => Encoding.UTF8.GetString(Bytes);
    }

    /// <param name="input">For standard input. With null, the program can ask the user for a password.</param>
    /// <param name="readOutput">Reads a large output while the program writes it. The result then has none.</param>
    public static Result Run(ProcessStartInfo start, string? input = null, Action<Stream>? readOutput = null)
    {
        start.RedirectStandardInput = input is not null;
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        try
        {
            using var process = Process.Start(start)!;
            using var output = new MemoryStream();
            var stream = process.StandardOutput.BaseStream;
            var copied = readOutput is null ? stream.CopyToAsync(output) : Task.Run(() => readOutput(stream));
            var error = process.StandardError.ReadToEndAsync();
            if (input is not null)
                Send(process, input);
            Task.WaitAll(copied, error);
            process.WaitForExit();
            return new Result(process.ExitCode, output.ToArray(), error.Result.Trim());
        }
        catch (Win32Exception)
        {
            return new Result(NotFound, [], $"{start.FileName} is not installed, or not in the PATH.");
        }
    }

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
