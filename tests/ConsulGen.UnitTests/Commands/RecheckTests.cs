using ConsulGen.Client;

namespace ConsulGen.Tests.Commands;

public sealed class RecheckTests
{
    public static TheoryData<string> Rows => [.. CaseTable.ReadRows("recheck")];

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task a_difference_is_reported_as_the_shared_table_says(string row)
    {
        if (row.Split('\t') is not [var members, var lasts, var waits, var reported])
            throw new FormatException(row);
        var clock = new SkippingClock();
        var recheck = new Recheck(clock, CaseTable.ParseNumber(members));

        var problems = await recheck.Confirm(Look(), () => Task.FromResult(Look()));

        Assert.Equal((CaseTable.ParseNumber(waits), reported == "yes"), (clock.Seconds, problems.Count > 0));

        IEnumerable<string> Look() => clock.Seconds < CaseTable.ParseNumber(lasts) ? ["web1"] : [];
    }

    /// <summary>Adds up the pauses, and ends each at once.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        public int Seconds { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Seconds += (int)dueTime.TotalSeconds;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
