namespace ConsulGen.Lint;

internal sealed class ServerWithoutZone()
    : LintRule("server-without-zone", Severity.Info, "A server has no zone, but other hosts have one")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var without = datacenter.Servers.Where(s => s.Zone is null).ToList();
            if (without.Count == 0 || datacenter.Agents.FirstOrDefault(a => a.Zone is not null) is not { } other)
                continue;
            report(
                without[0].Span,
                $"{HostList.Summarize(without)} {(without.Count == 1 ? "has" : "have")} no zone, unlike {other.Name}. "
                    + $"ConsulGen can't check whether {datacenter.Name} survives the failure of a zone.",
                "Set `zone` on every server."
            );
        }
    }
}
