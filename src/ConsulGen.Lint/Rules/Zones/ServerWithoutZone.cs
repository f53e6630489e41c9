using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ServerWithoutZone : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var without = datacenter.Servers.Where(s => s.Zone is null).ToList();
        if (without.Count == 0 || datacenter.Agents.FirstOrDefault(a => a.Zone is not null) is not { } other)
            return;
        report.ForHosts(
            without,
            server => server.Span,
            hosts => $"{hosts.With("has", "have")} no zone, unlike {other.Name}. "
                + $"ConsulGen can't check whether {datacenter.Name} survives the failure of a zone.",
            "Set `zone` on every server."
        );
    }
}
