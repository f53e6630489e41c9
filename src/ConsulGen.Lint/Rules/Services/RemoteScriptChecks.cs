using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Without a token, requests can do everything that no rule forbids. Tested with 1.10.11 and 1.18.2.</remarks>
internal sealed class RemoteScriptChecks : DatacenterRule
{
    private const string Local = "enable_local_script_checks";

    /// <summary>
    /// Names the way by which anyone on the network can register a check, such as "the agent's HTTP port". Null if
    /// there is none.
    /// </summary>
    public static string? FindOpenWay(Agent agent, Datacenter datacenter)
    {
        if (!AnonymousAccess.FromAgent(agent, datacenter).ControlsAgent)
            return null;
        var port = ((string[])["http", "https"]).FirstOrDefault(name => Listening.IsOpen(agent, name));
        if (port is not null && !WriteAllowList.IsSet(agent))
            return $"the agent's {port.ToUpperInvariant()} port";
        var proxies = datacenter.LoadBalancers.Prepend<Host>(agent);
        return proxies.Any(proxy => SiteUpstream.Leads(proxy, agent) && WriteAllowList.LetsSiteWrite(agent, proxy))
            ? "the site"
            : null;
    }

    protected override void Check(Datacenter datacenter, Report report)
    {
        foreach (var agent in datacenter.Agents)
            Check(agent, datacenter, report);
    }

    private static void Check(Agent agent, Datacenter datacenter, Report report)
    {
        if (agent.Config["enable_script_checks"] is not ScalarValue { Kind: ScalarKind.Boolean, Text: "true" } setting)
            return;
        if (FindOpenWay(agent, datacenter) is not { } way)
            return;
        var hasAcls = agent.Acl.IsOn && !AnonymousAccess.ServersLackAcls(datacenter);
        report(
            setting.Span.SpanOr(agent),
            $"Anyone who can reach {way} can run commands on the host, "
                + $"because `enable_script_checks` is on and "
                + $"{(hasAcls ? "the agent's ACLs allow by default" : "the agent checks no ACLs")}.",
            AgentKeys.Instance.Find(Local) is { } local && local.IsKnownTo(agent.Version)
                ? $"Replace `enable_script_checks` with `{Local}: true`. The agent then runs only commands from "
                    + $"its own configuration files."
                : "Set `client_addr: 127.0.0.1`, or turn on ACLs with `default_policy: deny`."
        );
    }
}
