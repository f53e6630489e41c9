using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RoleConflict : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        foreach (var agent in datacenter.Agents)
        {
            // Another rule reports a wrong type.
            if (agent.Config["server"] is not null && agent.Config.Flag("server") is null)
                continue;
            if ((agent.Config.Flag("server") ?? false) != agent.IsServer)
                ReportServer(agent, report);
            else if (!agent.IsServer)
                CheckClient(agent, report);
            else
                CheckServer(agent, report);
        }

        CheckElection(datacenter, report);
    }

    private static void ReportServer(Agent agent, Report report) =>
        report(
            agent.SpanOf(agent.Config["server"]),
            agent.IsServer
                ? "This host is listed under `servers`, but `server` is not true. It won't vote, and the other servers "
                    + "can wait for it forever."
                : "This host is listed under `clients`, but `server: true` makes it a server.",
            $"Remove the key `server`. To change the role of the host, move it to "
                + $"`{(agent.IsServer ? "clients" : "servers")}`.",
            condition: "server"
        );

    private static void CheckClient(Agent agent, Report report)
    {
        if (agent.BootstrapsAlone)
            report(
                agent.SpanOf(agent.Config["bootstrap"]),
                "This client doesn't start, because `bootstrap` is only for servers.",
                "Remove `bootstrap`.",
                condition: "bootstrap"
            );
        if (BootstrapExpect.ValueOf(agent) > 0)
            report(
                agent.SpanOf(agent.Config["bootstrap_expect"]),
                "This client doesn't start, because `bootstrap_expect` is only for servers.",
                "Remove `bootstrap_expect`. ConsulGen sets it for servers.",
                fileHelp: "Remove `bootstrap_expect`.",
                condition: "bootstrap-expect"
            );
    }

    private static void CheckServer(Agent agent, Report report)
    {
        var expect = BootstrapExpect.ValueOf(agent);
        if (agent.Config.Flag("bootstrap") is not true || expect is not > 1)
            return;
        var derived = agent.Config["bootstrap_expect"] is { Span.Exists: true } ? "" : ", the number of servers";
        report(
            agent.SpanOf(agent.Config["bootstrap"]),
            $"The agent doesn't start, because both `bootstrap` and `bootstrap_expect` ({expect}{derived}) are set.",
            "Remove `bootstrap`. The servers then elect a leader together.",
            condition: "both-bootstraps"
        );
    }

    /// <summary>A server with bootstrap: true or bootstrap_expect: 1 starts its own cluster.</summary>
    private static void CheckElection(Datacenter datacenter, Report report)
    {
        var leaders = new List<(Agent Server, string Key)>();
        foreach (var server in datacenter.Servers.Where(s => s.Config.Flag("server") is true))
            if (BootstrapExpect.SelfElectionKey(server) is { } key)
                leaders.Add((server, key));
        var inSourceOrder = leaders.OrderBy(l => l.Server.SpanOf(l.Server.Config[l.Key]), SourceOrder.Instance);
        foreach (var (server, key) in inSourceOrder.Skip(1))
            report(
                server.SpanOf(server.Config[key]),
                $"{leaders.Count} servers in {datacenter.Name} start separate clusters, because each one has "
                    + $"`{key}: {server.Config[key]}`.",
                $"Remove `{key}`. The servers then elect a leader together.",
                fileHelp: key == "bootstrap" ? $"Remove `{key}`. {FileHelps.ExpectServers}" : FileHelps.ExpectServers,
                condition: "several-bootstraps"
            );
    }
}
