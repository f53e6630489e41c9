namespace ConsulGen.Lint;

internal sealed class CheckTimeRaised()
    : AgentKeyRule("check-time-raised", Severity.Warning, "Consul increases a time in a check")
{
    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        var (least, words) = visit.Path switch
        {
            "check.interval" => (1, "1s"),
            "check.deregister_critical_service_after" => (60, "1m"),
            _ => (0, ""),
        };
        // The rule check-without-interval reports 0.
        if (
            least > 0
            && visit.Entry.Value is ScalarValue { Text: var time } value
            && GoDuration.Seconds(time) is > 0 and var seconds
            && seconds < least
        )
            report(
                agent.PlaceOf(value),
                $"`{visit.Entry.Key}` is {time}, but Consul raises it to the minimum of {words}.",
                $"Use {words} or more."
            );
    }
}
