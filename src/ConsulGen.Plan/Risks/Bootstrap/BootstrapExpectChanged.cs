using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Bootstrap a datacenter"; <c>agent/consul/server_serf.go</c>: a server with Raft state never
/// bootstraps again.
/// </summary>
internal sealed class BootstrapExpectChanged : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.bootstrap_expect"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        // A derived value follows the number of servers, and needs no warning.
        var servers = datacenter.KeptServers.Where(s => s.Key("bootstrap_expect") is { Span.Exists: true }).ToList();
        if (servers is not [var first, ..])
            return;
        report(
            Severity.Info,
            first.SpanOf("bootstrap_expect"),
            $"{first.Key("bootstrap_expect")?.Describe()}. {datacenter.Name} ignores this, because only a new "
                + "cluster uses `bootstrap_expect`.",
            "Remove `bootstrap_expect`. ConsulGen derives it from the number of servers.",
            servers.Select(s => s.Name)
        );
    }
}
