using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AddressTemplate : AgentKeyRule
{
    /// <summary>Keys that Consul evaluates with go-sockaddr (tried with 1.1.0 and 1.10.11).</summary>
    private static readonly ImmutableSortedSet<string> Keys = ImmutableSortedSet.Create(
        StringComparer.Ordinal,
        "addresses.dns",
        "addresses.grpc",
        "addresses.grpc_tls",
        "addresses.http",
        "addresses.https",
        "advertise_addr",
        "advertise_addr_ipv4",
        "advertise_addr_ipv6",
        "advertise_addr_wan",
        "advertise_addr_wan_ipv4",
        "advertise_addr_wan_ipv6",
        "auto_config.server_addresses",
        "bind_addr",
        "client_addr",
        "primary_gateways",
        "recursors",
        "retry_join",
        "retry_join_wan",
        "segments[].advertise",
        "segments[].bind",
        "serf_lan",
        "serf_wan",
        "start_join",
        "start_join_wan"
    );

    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (visit.Entry.Value is not ListValue list)
            CheckOne(agent, visit, visit.Entry.Value, report);
        else
            foreach (var value in list.Items)
                CheckOne(agent, visit, value, report);
    }

    private static void CheckOne(Agent agent, in AgentKeyWalk.Visit visit, Value value, Report report)
    {
        if (value is not ScalarValue { HasPlaceholders: false } address)
            return;
        // Most values have no template, so this test comes before the search for the key.
        if (GoTemplate.FindProblem(address.Text) is not { } error || !Keys.Contains(visit.Path))
            return;
        report(
            agent.SpanOf(address),
            $"Consul refuses to start, because the template in `{visit.Name}` {error.Text}.",
            error.Help
        );
    }
}
