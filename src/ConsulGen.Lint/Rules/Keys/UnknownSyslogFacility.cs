using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/go-syslog, <c>facilityPriority</c>. Tried with 1.7.3.</remarks>
internal sealed class UnknownSyslogFacility : ConfigRule
{
    private static readonly ImmutableArray<string> Facilities =
    [
        .. "AUTH AUTHPRIV CRON DAEMON FTP KERN LPR MAIL NEWS SYSLOG USER UUCP".Split(' '),
        .. "LOCAL0 LOCAL1 LOCAL2 LOCAL3 LOCAL4 LOCAL5 LOCAL6 LOCAL7".Split(' '),
    ];

    protected override void Check(Agent agent, Report report)
    {
        if (agent.Config.Flag("enable_syslog") is not true)
            return;
        if (agent.Config["syslog_facility"] is not ScalarValue { HasPlaceholders: false } facility)
            return;
        if (!Facilities.Contains(facility.Text, StringComparer.OrdinalIgnoreCase))
            report(
                agent.SpanOf(facility),
                $"The agent doesn't start, because `{facility.Text.Truncate()}` is not a syslog facility.",
                "Use `DAEMON`, or one of `LOCAL0` to `LOCAL7`.",
                mayBeNew: agent.Version.IsNewerThanKnown
            );
    }
}
