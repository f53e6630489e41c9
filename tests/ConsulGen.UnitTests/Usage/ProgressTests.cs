namespace ConsulGen.Tests.Usage;

public sealed class ProgressTests : IDisposable
{
    private readonly StringWriter _screen = new();
    private readonly ManualClock _clock = new();
    private readonly ProgressLine _progress;

    public ProgressTests() => _progress = new ProgressLine(_screen, _screen, _clock);

    public void Dispose() => _screen.Dispose();

    [Fact]
    public void the_line_appears_after_two_seconds_and_is_erased_at_the_end()
    {
        _progress.Run(() =>
        {
            _progress.Begin("Encrypting file", total: 1000);
            _progress.Count();
            _clock.Advance(1.9);
            Assert.Equal("", _screen.ToString());
            return _clock.Advance(0.1);
        });
        _clock.Advance(5);

        Assert.Equal($"\rEncrypting file 1 of 1,000 (2 s)\r{new string(' ', 32)}\r", _screen.ToString());
    }

    [Fact]
    public void output_erases_the_line_and_delays_the_next_one()
    {
        _progress.Run(() =>
        {
            _clock.Advance(3);
            _progress.Guard(_screen).Write("result\n".AsSpan());
            return _clock.Advance(1);
        });

        Assert.Equal("\rWorking (3 s)\r             \rresult\n", _screen.ToString());
    }

    [Theory]
    [InlineData("lint", "\rWorking (3 s)\r             \r")]
    [InlineData("lint -q", "")]
    public void commands_show_it_unless_they_are_quiet(string command, string shown)
    {
        using var directory = new ScratchDirectory();
        using var slowOutput = new SlowWriter(_clock);
        var context = new CliContext(TextReader.Null, slowOutput, TextWriter.Null) { Progress = _progress };

        CommandRunner.Run([.. command.Split(' '), directory.Write("a.yml", "consulgen: 1")], context);

        Assert.Equal(shown, _screen.ToString());
    }

    [Fact]
    public void it_is_hidden_while_the_user_types_the_inventory()
    {
        using var input = new SlowReader(_clock);
        var context = new CliContext(input, TextWriter.Null, TextWriter.Null) { Progress = _progress };

        CommandRunner.Run(["lint", "-"], context);

        Assert.Equal((3, ""), (_clock.GetElapsedTime(0).TotalSeconds, _screen.ToString()));
    }

    private sealed class SlowWriter(ManualClock clock) : StringWriter
    {
        public override void Write(ReadOnlySpan<char> buffer) => _ = clock.GetTimestamp() == 0 ? clock.Advance(3) : 0;
    }

    [Fact]
    public void a_log_says_less_and_less_often_that_a_step_waits()
    {
        var steps = new StepDisplay(new CliContext(TextReader.Null, _screen, _screen) { Clock = _clock });
        foreach (var duration in new[] { 800, 20 })
        {
            steps.Start("Reload web[1:50]");
            steps.Wait("web3 fails the health check");
            for (var second = 0; second < duration; second++)
            {
                _clock.Advance(1);
                steps.Refresh();
            }
        }

        var times = Regex.Matches(_screen.ToString(), @"waiting for (\d+) s").Select(line => line.Groups[1].Value);
        Assert.Equal(["15", "45", "105", "225", "465", "705", "15"], times);
    }

    [Fact]
    public void a_log_counts_hosts_also_before_the_first_step_and_repeats_no_wait_that_has_ended()
    {
        var steps = new StepDisplay(new CliContext(TextReader.Null, _screen, _screen) { Clock = _clock });
        steps.Wait("web3 fails the health check");
        steps.EndWait("web3 fails the health check");
        for (var done = 0; done < 60; done++)
        {
            steps.Count(done < 25 ? $"{done} of 25 hosts compared" : "");
            steps.Refresh();
            _clock.Advance(1);
        }

        var log = _screen.ToString().ReplaceLineEndings("\n");
        Assert.Equal("  10 of 25 hosts compared\n  20 of 25 hosts compared\n", log);
    }

    private sealed class SlowReader(ManualClock clock) : TextReader
    {
        public override int Read(Span<char> buffer) => clock.Advance(3);
    }

    private sealed class ManualClock : TimeProvider
    {
        private long _now;
        private TimerCallback? _tick;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => _now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _tick = callback;
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }

        /// <returns>0, as an exit code or the end of the input.</returns>
        public int Advance(double seconds)
        {
            _now += (long)(seconds * TimestampFrequency);
            _tick?.Invoke(null);
            return 0;
        }
    }
}
