namespace ConsulGen.Core.Inventories;

/// <summary>Helps for what belongs into a team's own files for Prometheus, and not into the inventory.</summary>
public static class OwnPrometheusFiles
{
    public const string AlertHelp =
        "Write your own alert into your own file, such as `/etc/prometheus/rules/consul-own.rules.yml`, which "
        + "`prometheus.shared.yml` loads.";

    public const string JobHelp =
        "These jobs find their targets in Consul. Write another job into your own file, such as "
        + "`/etc/prometheus/consul-own.scrape.yml`, which `prometheus.shared.yml` loads.";
}
