using System.Diagnostics;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Machines on a shared bridge, each with a directory, a network namespace and an address, and a shell that runs
/// commands on them. All processes end with it.
/// </summary>
internal sealed class NamespaceMachines : IDisposable
{
    /// <summary>Functions for a bash in its own namespaces. Its first argument is the machines' directory.</summary>
    private static readonly string Functions = TestScript.Read("machines/namespaces.sh");

    private const string Mark = "did-this:";

    private readonly ScratchDirectory _directory = new();
    private readonly Process _shell;

    /// <summary>The longest time without output.</summary>
    private readonly TimeSpan _limit;

    public NamespaceMachines()
        : this(Namespaces.Shell, TimeSpan.FromSeconds(60)) { }

    private NamespaceMachines(Func<string[], Process> shell, TimeSpan limit)
    {
        _limit = limit;
        _shell = shell([_directory.Path]);
        _shell.StandardInput.Write("exec 2>&1\n");
        _shell.StandardInput.Write(Functions);
    }

    /// <summary>Machines with users and groups. Their commands can take longer.</summary>
    public static NamespaceMachines OfRoot() => new(Namespaces.ShellOfRoot, TimeSpan.FromMinutes(6));

    /// <summary>The root directory of a machine, or another directory next to it.</summary>
    public string this[string name] => _directory[name];

    /// <summary>Runs commands and returns their output. The last one must succeed.</summary>
    public string Do(string commands)
    {
        var (code, said) = Try(commands);
        Assert.True(code == 0, FormattableString.Invariant($"{commands} ended with {code}: {said}"));
        return said;
    }

    /// <summary>Like <see cref="Do"/>, but allows failures.</summary>
    public (int Code, string Said) Try(string commands)
    {
        // The commands must not read the shell's input.
        _shell.StandardInput.Write($"{{\n{commands}\n}} </dev/null\nprintf '\\n{Mark}%s\\n' $?\n");
        _shell.StandardInput.Flush();
        var lines = new List<string>();
        while (true)
        {
            var line = Next(lines)
                ?? throw new InvalidOperationException("the shell is gone: " + string.Join('\n', lines));
            if (!line.StartsWith(Mark, StringComparison.Ordinal))
            {
                lines.Add(line);
                continue;
            }

            var code = int.Parse(line[Mark.Length..], System.Globalization.CultureInfo.InvariantCulture);
            return (code, string.Join('\n', lines).Trim());
        }
    }

    private string? Next(List<string> said)
    {
        using var limit = new CancellationTokenSource(_limit);
        try
        {
            return _shell.StandardOutput.ReadLineAsync(limit.Token).AsTask().GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"nothing was said for {_limit} after: " + string.Join('\n', said));
        }
    }

    public (int Code, string Said) TryOn(string machine, params IEnumerable<string> command) =>
        Try("on " + machine + " " + string.Join(' ', command.Select(Shell.Quote)));

    public string On(string machine, params IEnumerable<string> command) =>
        Do("on " + machine + " " + string.Join(' ', command.Select(Shell.Quote)));

    public void Dispose()
    {
        _shell.StandardInput.Close();
        // The directory is in use until all processes have ended.
        if (!_shell.WaitForExit(_limit))
            _shell.Kill(entireProcessTree: true);
        _shell.Dispose();
        _directory.Dispose();
    }
}
