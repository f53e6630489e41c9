using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Other tools can write configuration entries too, so it doesn't wait for one in the inventory.</remarks>
internal sealed class CommandLacksWorkaround : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var server in topology.DistinctConfigs.Where(a => RaftReplay.CanUseSocket(a) && a.Mesh.IsOn))
            // With configuration entries or sidecars, the rule server-can-lose-entries reports an error.
            if (RaftReplay.FindCommandWithoutSocket(server, topology.Templates) is { } span)
                if (!ConfigEntryIssues.AssignsVirtualIps(topology))
                    report(
                        span.SpanOr(server),
                        $"Your own `ExecStart` lacks the workaround for a bug of Consul {server.Version}. Once the "
                            + $"cluster has configuration entries or sidecars, a starting server can lose them.",
                        ServerCanLoseEntries.SuggestCommand(server)
                    );
    }
}
