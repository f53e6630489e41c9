using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>handleRecurse</c> of agent/dns.go. Run with Consul 1.22.7.</remarks>
internal sealed class PublicRecursorFirst : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        var recursors = agent.Recursors.ListItems<ScalarValue>().Where(r => Address.IsIP(HostOf(r))).ToList();
        var firstPublic = recursors.FindIndex(recursor => !IsInternal(recursor));
        var lastInternal = recursors.FindLastIndex(IsInternal);
        if (firstPublic < 0 || lastInternal < 0)
            return;
        var isRandom = agent.Config.Map("dns_config").Text("recursor_strategy") == "random";
        if (!isRandom && lastInternal < firstPublic)
            return;
        report(
            agent.SpanOf(recursors[firstPublic]),
            $"Internal names can get NXDOMAIN, because the agent can ask the public recursor "
                + $"{recursors[firstPublic].Text.Truncate()} before {recursors[lastInternal].Text.Truncate()}.",
            isRandom
                ? "Remove the public recursor, or `dns_config.recursor_strategy`."
                : "Remove the public recursor, or move it to the end of `recursors`."
        );
    }

    private static string HostOf(ScalarValue recursor) => JoinEntry.Parse(recursor)?.Host ?? "";

    private static bool IsInternal(ScalarValue recursor)
    {
        var host = HostOf(recursor);
        if (Address.IsIPv4(host))
            return !Address.IsPublic(host);
        return Network.IsPrivate(host) || Address.IsLoopback(host) || Address.IsLinkLocal(host);
    }
}
