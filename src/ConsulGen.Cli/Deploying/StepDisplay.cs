using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Shows the engine's steps on standard error. A terminal has one line for each step, which says what it waits for
/// until it is done. A log gets a line when a step starts, and one for everything that it does.
/// </summary>
internal sealed class StepDisplay(CliContext context)
{
    // Seconds before a log's line about waiting. They double with each such line of a step, up to the longest.
    private const int FirstPause = 15;
    private const int LongestPause = 240;

    /// <summary>The seconds between two lines of a log about how many hosts are done.</summary>
    private const int CountPause = 10;

    private const int StepColumn = 64;
    private const int DefaultWidth = 80;

    private readonly List<string> _lines = [];
    private string? _step;
    private string? _wait;
    private string? _count;
    private string? _loggedCount;
    private long _started;
    private long _logged;
    private long _countLogged;
    private int _pause = FirstPause;

    private bool IsTerminal => context.TerminalWidth is not null && !context.IsQuiet;

    private int Seconds => (int)context.Clock.GetElapsedTime(_started).TotalSeconds;

    private bool IsCountDue =>
        _count is not null
        && _count != _loggedCount
        && context.Clock.GetElapsedTime(_countLogged).TotalSeconds >= CountPause;

    public void Start(string step)
    {
        Finish(hasFailed: false);
        _step = step;
        _wait = null;
        _started = context.Clock.GetTimestamp();
        if (IsTerminal)
            Draw();
        else
            Log(step);
    }

    public void Wait(string reason) => _wait = reason;

    /// <summary>Clears the shown reason only if it is this one, because several hosts can wait at once.</summary>
    public void EndWait(string reason)
    {
        if (_wait == reason)
            _wait = null;
    }

    /// <param name="text">Such as "3 of 50 hosts done". Empty when all are done.</param>
    public void Count(string text)
    {
        if (_count is null)
            _countLogged = context.Clock.GetTimestamp();
        _count = text.Length == 0 ? null : text;
    }

    public void AddLine(string line)
    {
        _wait = null;
        if (IsTerminal && _step is not null)
            _lines.Add(line);
        else
            Log("  " + line);
    }

    /// <summary>Call it a few times in a second.</summary>
    public void Refresh()
    {
        if (IsTerminal && _step is not null)
            Draw();
        else if (IsCountDue)
        {
            _loggedCount = _count;
            _countLogged = context.Clock.GetTimestamp();
            context.Note($"  {_count}");
        }
        else if (_wait is not null && context.Clock.GetElapsedTime(_logged).TotalSeconds >= _pause)
        {
            _pause = Math.Min(2 * _pause, LongestPause);
            Log(_step is null ? $"  {_wait}" : $"  waiting for {Seconds} s: {_wait}");
        }
    }

    /// <summary>Ends the current step, if there is one. What a failed step has done stays visible.</summary>
    public void Finish(bool hasFailed)
    {
        if (IsTerminal && _step is not null)
        {
            context.Note($"  {(hasFailed ? '✗' : '✓')} {_step,-StepColumn} {Seconds,3} s");
            foreach (var line in hasFailed ? _lines : [])
                context.Note("      " + line);
        }

        _step = null;
        _wait = null;
        _count = null;
        _loggedCount = null;
        _pause = FirstPause;
        _lines.Clear();
    }

    private void Log(string line)
    {
        _logged = context.Clock.GetTimestamp();
        context.Note(line);
    }

    private void Draw()
    {
        var time = $" ({Seconds} s)";
        // Cut the line to the terminal's width, because a line that wraps can't be erased.
        var width = context.TerminalWidth!();
        var freeColumns = (width > 20 ? width : DefaultWidth) - time.Length - 1;
        var title = $"  … {_step}";
        var wait = (_count is null ? "" : $": {_count}") + (_wait is null ? "" : $": {_wait}");
        // A title with many hosts must leave room for how many are done.
        var titleRoom = Math.Max(freeColumns / 2, freeColumns - wait.Length);
        if (title.Length > titleRoom)
            title = title[..(titleRoom - 1)] + "…";
        var text = SafeText.Sanitize(title + wait);
        context.Progress.Draw(text[..Math.Min(text.Length, freeColumns)] + time);
    }
}
