using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports the one kind of start command that the drop-in for <see cref="RaftReplay"/> can't wrap.</summary>
internal sealed class CommandLacksWorkaround : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var server in topology.DistinctConfigs.Where(RaftReplay.CanUseSocket))
        {
            var service = server.Systemd.Map("Service");
            if (service["EnvironmentFile"] is not { HoldsNull: false } || service["ExecStart"] is not { } command)
                continue;
            if (command.Texts().Any(line => line.TrimStart('-', '+', '!') is ['@' or ':', ..]))
                report(
                    command.Span.SpanOr(server),
                    $"With this prefix, your `EnvironmentFile` can replace the `CONSUL_HTTP_ADDR` that works around a "
                        + $"bug of Consul {server.Version}. A starting server can then lose configuration entries.",
                    "Remove the `@` or `:` from `ExecStart`.",
                    cause: "ExecStart"
                );
        }
    }
}
