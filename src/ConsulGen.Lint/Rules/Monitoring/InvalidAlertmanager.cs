using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>CheckTargetAddress</c> and <c>AlertmanagerConfig</c> in Prometheus's config/config.go.</remarks>
internal sealed class InvalidAlertmanager() : LintRule(isConfigurable: false)
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var alertmanager in topology.Monitoring?.Alertmanagers ?? [])
        {
            var addresses = ListAddresses(alertmanager).ToList();
            foreach (var address in addresses)
                if (FindProblem(address.Text, requiresPort: alertmanager is not MapValue) is var (problem, help))
                    report(
                        address.Span,
                        $"No alert reaches this Alertmanager, because its address {problem}.",
                        help,
                        condition: "address"
                    );

            if (alertmanager is MapValue map && addresses.Count == 0 && !HasDiscovery(map))
                report(
                    map.Span,
                    "No alert reaches this Alertmanager, because it has no address.",
                    "Add `static_configs: [{ targets: [\"HOST:9093\"] }]`.",
                    condition: "no-address"
                );
        }
    }

    /// <summary>The fixed addresses in an item of <c>prometheus.alertmanagers</c>.</summary>
    public static IEnumerable<ScalarValue> ListAddresses(Value alertmanager) =>
        alertmanager switch
        {
            ScalarValue address => [address],
            MapValue map => map["static_configs"].ListItems<MapValue>().SelectMany(ListTargets),
            ListValue or SecretValue or PendingMerge => [],
        };

    /// <summary>Splits <c>HOST:PORT</c>. The host loses its brackets, and the port is null if there is none.</summary>
    public static (string Host, string? Port) Split(string address)
    {
        var colon = address.EndsWith(']') ? -1 : address.LastIndexOf(':');
        var host = colon < 0 ? address : address[..colon];
        return (host is ['[', .. var inner, ']'] ? inner : host, colon < 0 ? null : address[(colon + 1)..]);
    }

    private static IEnumerable<ScalarValue> ListTargets(MapValue group) => group["targets"].ListItems<ScalarValue>();

    private static bool HasDiscovery(MapValue map) =>
        map.Entries.Any(entry =>
            entry.Key.EndsWith("_sd_configs", StringComparison.Ordinal) && entry.Value.ListItems<MapValue>().Any()
        );

    /// <summary>The texts never repeat the address, because a URL can contain a password.</summary>
    /// <param name="requiresPort">In a mapping, the port can follow from <c>scheme</c>.</param>
    private static (string Problem, string Help)? FindProblem(string address, bool requiresPort)
    {
        const string Example = "Write `HOST:PORT`, such as `10.0.9.1:9093` or `\"[fd00::1]:9093\"`.";
        if (address.Contains('/', StringComparison.Ordinal))
            return (
                "has a protocol or a path",
                "Write `HOST:PORT`. For HTTPS or a path, write "
                    + "`{ scheme: https, path_prefix: /PATH, static_configs: [{ targets: [\"HOST:PORT\"] }] }`."
            );
        var (host, port) = Split(address);
        var isValid = address.StartsWith('[') ? Address.IsIPv6(host) : Address.IsIPv4(host) || Address.IsName(host);
        if (!isValid)
            return ("has no valid IP address or DNS name", Example);
        if (port is null)
            return requiresPort ? ("has no port", "Add the port. Alertmanager's default is 9093.") : null;
        var isPort = ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var n) && n > 0;
        return isPort ? null : ("has no port between 1 and 65535", Example);
    }
}
