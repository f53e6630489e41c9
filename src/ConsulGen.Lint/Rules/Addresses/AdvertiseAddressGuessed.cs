using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AdvertiseAddressGuessed : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
            CheckTemplates(agent, report);
        var reported = new HashSet<SourceSpan>();
        // Without `bind_addr`, it is derived from the host's address, so each host has its own finding.
        foreach (var agent in topology.Agents)
        {
            var setting = agent.Config["bind_addr"] ?? agent.DeclaredConfig["bind_addr"];
            if (setting is not ScalarValue bind || (bind.Kind != ScalarKind.Null && !Address.IsAny(bind.Text)))
                continue;
            if (!string.IsNullOrEmpty(agent.Config.Text("advertise_addr")))
                continue;
            var isRemoved = bind.Kind == ScalarKind.Null;
            var (place, subject, help) = bind.Span.Exists
                ? (
                    bind.Span,
                    "bind_addr",
                    Address.IsIP(agent.Address)
                        ? "Set `advertise_addr: \"${address}\"`. ConsulGen replaces `${address}` with each host's "
                            + "address."
                        : "Set `advertise_addr` to the host's IP address, or to a template that finds it."
                )
                : (agent.AddressSpan, "address", "Set `address` to the IP address of this host.");
            var kind = isRemoved || Address.Canonical(bind.Text) == "0.0.0.0" ? "private IPv4" : "public IPv6";
            var value = isRemoved ? "0.0.0.0 by default" : bind.Text;
            if (reported.Add(place))
                report(
                    place,
                    $"`{subject}` is {value}, and `advertise_addr` is not set. Consul must then guess the address, and "
                        + $"refuses to start if the host has no {kind} address or more than one.",
                    help
                );
        }
    }

    /// <remarks>agent/config/builder.go, <c>expandFirstIP</c>. Tried with 1.21.4.</remarks>
    private static void CheckTemplates(Agent agent, Report report)
    {
        foreach (var key in (ReadOnlySpan<string>)["bind_addr", "advertise_addr", "advertise_addr_wan"])
            if (agent.Config.Text(key) is { } template && GoTemplate.ReturnsList(template))
                report(
                    agent.SpanOf(agent.Config[key]),
                    $"The template in `{key}` returns all matching addresses. Consul refuses to start if the host has "
                        + $"more than one, for example with Docker.",
                    "Use the function that ends in `IP`, not `IPs`. Or write `\"${address}\"`."
                );
    }
}
