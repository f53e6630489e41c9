using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AlertmanagerBehindConsul : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var name in (topology.Monitoring?.Alertmanagers ?? []).SelectMany(ListNames))
        {
            var host = InvalidAlertmanager.Split(name.Text).Host;
            if (topology.DistinctAgents.Any(agent => DnsService.IsConsulName(agent, host)))
                report(
                    name.Span,
                    $"Alerts about a failure of Consul can get lost, because Consul resolves `{host.Truncate()}`.",
                    "Use the Alertmanager's IP address, or a name that your other DNS servers resolve."
                );
        }
    }

    private static IEnumerable<ScalarValue> ListNames(Value alertmanager)
    {
        var lookups = ((alertmanager as MapValue)?["dns_sd_configs"]).ListItems<MapValue>();
        var names = lookups.SelectMany(lookup => lookup["names"].ListItems<ScalarValue>());
        return InvalidAlertmanager.ListAddresses(alertmanager).Concat(names);
    }
}
