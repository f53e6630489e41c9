using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;
using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of DNS.</summary>
internal static class DnsIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.1.0",
            "1.2.3",
            "two or more `recursors`",
            (a, _) => a.Recursors is { Items.Length: > 1 },
            "If one recursor answers SERVFAIL or REFUSED, Consul doesn't ask the next one.",
            "CHANGELOG 1.2.3 (4461)"
        ),
        new(
            "1.1.0",
            "1.7.1",
            "`recursors` with an IPv6 address that has no port",
            (a, _) => a.Recursors is { } list && list.Items.Any(IsBareIPv6),
            "Consul ignores a recursor with an IPv6 address and no port, and can use a whole CPU core.",
            "CHANGELOG 1.7.1 (6120); agent/dns.go of 1.6.5 and 1.7.3",
            workaround: "Add the port: `\"[2001:db8::1]:53\"`."
        ),
        new(
            "1.1.0",
            "1.2.1",
            "services with a host name as `address`",
            (a, _) => ServicesOf(a).Any(s => IsHostName(s.Text("address"))),
            "DNS answers with several CNAME records for one name if several instances have a host name as their "
                + "address. Strict resolvers reject such answers.",
            "CHANGELOG 1.2.1 (4328)",
            workaround: "Use IP addresses in `address`."
        ),
        new(
            "1.1.0",
            "1.7.0",
            "services with a host name as `address`",
            (a, _) => ServicesOf(a).Any(s => IsHostName(s.Text("address")) && s.Text("address") != "localhost"),
            "DNS SRV answers name the node instead of the host name in the service's `address`.",
            "github.com/hashicorp/consul issue 6283 and pull request 6792",
            workaround: "Use IP addresses in `address`."
        ),
        new(
            "1.2.0",
            "1.2.1",
            "`dns_config.enable_additional_node_meta_txt: false`",
            (a, _) => a.Config.Map("dns_config").Flag("enable_additional_node_meta_txt") is false,
            "DNS answers for services contain `node_meta` as TXT records, even though you turned them off.",
            "CHANGELOG 1.2.1 (4354)"
        ),
        new(
            "1.5.2",
            "1.11.0",
            "`alt_domain`",
            (a, _) => DnsService.DomainsOf(a).Length > 1,
            "DNS answers to queries for `alt_domain` contain names in `domain` instead.",
            "CHANGELOG 1.11.0 (11348)"
        ),
        new(
            "1.5.2",
            "1.14.9, 1.15.5, 1.16.1",
            "a datacenter's name that ends as the longer of two domains begins",
            (a, _) => IsTrimmedWrongly(a),
            "DNS lookups for this datacenter fail, because Consul mistakes the end of the datacenter's name for a part "
                + "of the domain.",
            "CHANGELOG 1.16.1 (17160); agent/dns.go of 1.15.4 and 1.16.3"
        ),
        new(
            "1.18.0",
            "1.18.3, 1.19.1",
            "services with an `address`, where DNS is the one of 1.19.0",
            (a, _) => HasNewDns(a) && ServicesOf(a).Any(s => DefinitionKeys.IsSet(s, "address")),
            "DNS SRV answers use the same host name for all instances that have their own address.",
            "CHANGELOG 1.19.1 and 1.18.3 (21361)",
            workaround: OldDns
        ),
        new(
            "1.18.0",
            "1.18.3, 1.19.1",
            "services with `tags`, where DNS is the one of 1.19.0",
            (a, _) => HasNewDns(a) && (LooksUpTags(a) || ServicesOf(a).Any(s => DefinitionKeys.IsSet(s, "tags"))),
            "DNS ignores the tag in lookups such as `TAG.web.service.consul`.",
            "CHANGELOG 1.19.1 and 1.18.3 (21361)",
            workaround: OldDns
        ),
        new(
            "1.19.0",
            "1.19.2",
            "agents that Prometheus scrapes",
            (a, _) => HasNewDns(a) && a.Ports.Dns.IsOpen && a.Metrics.AreForPrometheus,
            "Metrics of DNS queries, such as `consul_dns_domain_query`, are missing.",
            "github.com/hashicorp/consul issue 21574; CHANGELOG 1.19.2",
            workaround: "Set `experiments: [v1dns]` to use Consul's previous DNS implementation."
        ),
    ];

    private const string OldDns =
        "Switch to Consul's previous DNS implementation. In 1.19, set `experiments: [v1dns]`. In 1.18, remove `v2dns` "
            + "from `experiments`.";

    private static bool IsBareIPv6(Value value) =>
        value is ScalarValue { Text: { Length: > 0 } text }
        && Address.IsIPv6(text.StartsWith('[') && text.EndsWith(']') ? text[1..^1] : text);

    /// <summary>
    /// Whether the agent uses the DNS implementation of 1.19.0. In 1.18, an experiment turns that implementation on. In
    /// 1.19, an experiment turns it off.
    /// </summary>
    private static bool HasNewDns(Agent agent)
    {
        var experiments = agent.Config["experiments"].ListItems<ScalarValue>().Select(i => i.Text).ToList();
        return agent.Version.Has(Feature.NewDnsByDefault)
            ? !experiments.Contains("v1dns")
            : experiments.Contains("v2dns");
    }

    /// <summary>
    /// Whether <c>DATACENTER.SHORTER_DOMAIN</c> ends with the longer domain, in the middle of a label. Consul then cuts
    /// off the end of the datacenter's name.
    /// </summary>
    private static bool IsTrimmedWrongly(Agent agent)
    {
        if (DnsService.DomainsOf(agent) is not [var first, var second])
            return false;
        var (longer, shorter) = first.Length > second.Length ? (first, second) : (second, first);
        var name = $"{agent.Datacenter}.{shorter}";
        return name.EndsWith(longer, StringComparison.OrdinalIgnoreCase)
            && name.Length > longer.Length
            && name[name.Length - longer.Length - 1] != '.';
    }
}
