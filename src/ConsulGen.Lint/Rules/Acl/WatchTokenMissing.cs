using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// A watch uses its own token or else the default token: agent/agent.go, reloadWatches, in all releases.
/// </remarks>
internal sealed class WatchTokenMissing : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var serversDeny = datacenter.Servers.Any(s => s.Acl.DeniesByDefault);
        foreach (var agent in datacenter.Servers.Concat(datacenter.Clients))
            if (agent.Acl is { DefaultToken: null, GetsTokensFromApi: false })
                foreach (var watch in agent.Watches)
                    if (!watch.HasToken && IsDenied(watch, agent))
                        report(
                            watch.Definition.Span.SpanOr(agent),
                            $"This `{(watch.Type ?? "").Truncate()}` watch has no ACL token. "
                                + $"Its handler {DescribeEffect(watch)}, unless the anonymous token can read the data.",
                            "Create a token that can read the watched data. Add `token: { secret: watch_token }` "
                                + "to the watch, and `watch_token: { env: WATCH_TOKEN }` to `secrets`.",
                            fileHelp: "Create a token that can read the watched data, and set it as the watch's "
                                + "`token`."
                        );

        // The agent answers for its own services, and the servers answer for everything else.
        bool IsDenied(Watch watch, Agent agent) =>
            watch.Type == "agent_service"
                ? (serversDeny || agent.Acl.DeniesByDefault)
                    && !AnonymousAccess.FromAgent(agent, datacenter).ControlsAgent
                : serversDeny;
    }

    /// <summary>Consul removes from a list what the token can't read, but denies a request for one item.</summary>
    private static string DescribeEffect(Watch watch) =>
        watch.Type is "key" or "connect_leaf" or "agent_service" ? "never runs" : "runs with an empty list";
}
