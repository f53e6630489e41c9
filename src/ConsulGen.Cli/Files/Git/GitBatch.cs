using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>A process of Git that answers many questions, one at a time. It starts with the first question.</summary>
/// <param name="fail">Turns Git's error message into an exception.</param>
internal sealed class GitBatch(Func<ProcessStartInfo> describe, Func<string, InputException> fail) : IDisposable
{
    private readonly Lock _lock = new();
    private (Process Process, BufferedStream Answers, Task<string> Error)? _running;

    /// <exception cref="InputException">Git is missing, or has ended.</exception>
    public T Ask<T>(string question, Func<Stream, T> readAnswer)
    {
        lock (_lock)
        {
            var (process, answers, error) = _running ??= Start();
            try
            {
                process.StandardInput.BaseStream.Write(Encoding.UTF8.GetBytes(question));
                process.StandardInput.BaseStream.Flush();
                return readAnswer(answers);
            }
            catch (IOException)
            {
                throw fail(error.GetAwaiter().GetResult());
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_running is not var (process, answers, _))
                return;
            // Git ends at the end of its input, or when it can't write an answer.
            process.StandardInput.BaseStream.Dispose();
            answers.Dispose();
            process.WaitForExit();
            process.Dispose();
            _running = null;
        }
    }

    private (Process, BufferedStream, Task<string>) Start()
    {
        var start = describe();
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        var process = ExternalProgram.TryStart(start) ?? throw fail(ExternalProgram.DescribeMissing(start));
        return (process, new BufferedStream(process.StandardOutput.BaseStream), process.StandardError.ReadToEndAsync());
    }
}
