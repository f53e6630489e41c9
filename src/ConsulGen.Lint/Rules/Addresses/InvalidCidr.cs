using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidCidr : ConfigRule
{
    private static readonly ImmutableArray<string> Lists =
    ["http_config.allow_write_http_from", "serf_lan_allowed_cidrs", "serf_wan_allowed_cidrs"];

    protected override void Check(Agent agent, Report report)
    {
        CheckVirtual(agent, "virtual_ip_cidr_v4", isIPv4: true, report);
        CheckVirtual(agent, "virtual_ip_cidr_v6", isIPv4: false, report);
        foreach (var key in Lists)
            Check(agent, key, report);
    }

    /// <summary>Consul needs a network of the right family with four addresses or more (run with 2.1.0-dev).</summary>
    private static void CheckVirtual(Agent agent, string key, bool isIPv4, Report report)
    {
        if (agent.Config.At("connect", key).AsLiteral() is not { } value)
            return;
        if (Network.IsIPv4(value.Text) == isIPv4 && Network.Parse(value.Text)?.PrefixLength <= (isIPv4 ? 30 : 126))
            return;
        report(
            agent.SpanOf(value),
            $"`connect.{key}` is \"{value.Text.Truncate()}\", which is not an "
                + $"{(isIPv4 ? "IPv4" : "IPv6")} network with at least 4 addresses. Consul refuses to start.",
            $"Use a network such as `{(isIPv4 ? "240.0.0.0/4" : "2000::/3")}`.",
            condition: "virtual-ips"
        );
    }

    private static void Check(Agent agent, string key, Report report)
    {
        var items = agent.Config.At(key.Split('.')).ListItems<ScalarValue>();
        foreach (var item in items.Where(i => !i.HasPlaceholders && !Network.IsCidr(i.Text.Trim())))
            report(
                agent.SpanOf(item),
                $"`{key}` contains \"{item.Text.Truncate()}\", which is not in CIDR notation. Consul refuses to start.",
                Address.IsIP(item.Text.Trim())
                    ? "For this single address, use "
                        + $"`{item.Text.Trim()}/{(Address.IsIPv4(item.Text.Trim()) ? "32" : "128")}`."
                    : "Use an address with a prefix length, such as `10.0.0.0/8`.",
                condition: "notation"
            );
    }
}
