using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>A handler is a child process of the agent: agent/watch_handler.go.</remarks>
internal sealed class WatchInSandbox : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(HasUnchangedSandbox))
            foreach (var watch in agent.Watches)
                if ((watch.Args ?? watch.Definition["handler"]) is { } handler)
                    report(
                        agent.SpanOf(handler),
                        "This handler runs in the sandbox of Consul's systemd unit. It can't use `sudo`, or write "
                            + "outside of Consul's directories.",
                        "To let it write, add its directories to `systemd.Service.ReadWritePaths`. For `sudo`, set "
                            + "`consul.sandbox: false`, or run `consul watch` as a service of its own.",
                        fileHelp: "To let it write, add its directories to the unit's `ReadWritePaths`."
                    );
    }

    private static bool HasUnchangedSandbox(Agent agent)
    {
        var overrides = agent.Systemd.Map("Service");
        return agent is { IsManaged: true, Install.HasSandbox: true }
            && overrides.Find("ReadWritePaths") is null
            && overrides.Find("ProtectSystem") is null;
    }
}
