using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// A line that shows what a command does once it has printed nothing for two seconds, such as <c>Writing file 12,288
/// (3 s)</c>. Any other output erases it first. Thread-safe.
/// </summary>
/// <param name="screen">The terminal.</param>
/// <param name="output">Is flushed before the line appears, because it can be the same terminal.</param>
internal sealed class ProgressLine(TextWriter screen, TextWriter output, TimeProvider clock) : IProgressReporter
{
    private static readonly TimeSpan InitialDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.25);

    private readonly Lock _lock = new();
    private long _lastOutputTime;
    private int _pauses;
    private int _width;
    private string _work = "Working";
    private int? _total;
    private int _count;

    /// <summary>Shows the line while a command runs. Its text is "Working" until a step begins.</summary>
    public int Run(Func<int> command)
    {
        if (screen == TextWriter.Null)
            return command();
        Erase();
        using var timer = clock.CreateTimer(_ => Show(), null, InitialDelay, Interval);
        try
        {
            return command();
        }
        finally
        {
            // A last call of the timer can still be on its way.
            Erase(pauses: 1);
        }
    }

    public void Begin(string work, int? total = null)
    {
        lock (_lock)
        {
            _work = work;
            _total = total;
            _count = 0;
        }
    }

    public void Count() => Interlocked.Increment(ref _count);

    /// <summary>Hides the line while the command waits for the user.</summary>
    public T Pause<T>(Func<T> wait)
    {
        Erase(pauses: 1);
        try
        {
            return wait();
        }
        finally
        {
            Erase(pauses: -1);
        }
    }

    /// <summary>Shows this text at once, also during a <see cref="Pause"/>. It must fit in a line.</summary>
    public void Draw(string line)
    {
        lock (_lock)
            try
            {
                output.Flush();
                screen.Write('\r' + line.PadRight(_width));
                _width = line.Length;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The command gets the same error when it writes.
            }
    }

    /// <summary>A writer that erases the line before it writes.</summary>
    public TextWriter Guard(TextWriter writer) => new GuardedWriter(this, writer);

    private void Show()
    {
        lock (_lock)
        {
            var idleTime = clock.GetElapsedTime(_lastOutputTime);
            if (_pauses > 0 || idleTime < InitialDelay)
                return;
            var count = _count == 0 ? "" : $" {Limits.Count(_count)}";
            var total = _count > 0 && _total is { } all ? $" of {Limits.Count(all)}" : "";
            Draw($"{_work}{count}{total} ({Limits.Count((int)idleTime.TotalSeconds)} s)");
        }
    }

    private void Erase(int pauses = 0)
    {
        lock (_lock)
        {
            _pauses += pauses;
            _lastOutputTime = clock.GetTimestamp();
            if (_width > 0)
                screen.Write('\r' + new string(' ', _width) + '\r');
            _width = 0;
        }
    }

    private sealed class GuardedWriter(ProgressLine progress, TextWriter inner) : TextWriter(inner.FormatProvider)
    {
        public override Encoding Encoding => inner.Encoding;

        public override void Write(char value) => Write([value]);

        public override void Write(string? value) => Write(value.AsSpan());

        public override void Write(ReadOnlySpan<char> buffer)
        {
            lock (progress._lock)
            {
                progress.Erase();
                inner.Write(buffer);
            }
        }

        public override void Flush()
        {
            lock (progress._lock)
                inner.Flush();
        }
    }
}
