using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AdvertiseAddressGuessed : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
            CheckTemplates(agent, report);
        var reportOnce = OncePerPosition(report);
        foreach (var agent in topology.Agents)
            CheckBindAddress(agent, reportOnce);
    }

    private static void CheckBindAddress(Agent agent, Report report)
    {
        if ((agent.Config["bind_addr"] ?? agent.DeclaredConfig["bind_addr"]) is not ScalarValue bind)
            return;
        var isRemoved = bind.Kind == ScalarKind.Null;
        var listensEverywhere = isRemoved || Address.IsAny(bind.Text);
        if (!listensEverywhere || !string.IsNullOrEmpty(agent.Config.Text("advertise_addr")))
            return;
        var kind = isRemoved || Address.Canonical(bind.Text) == "0.0.0.0" ? "private IPv4" : "public IPv6";
        var value = isRemoved ? "0.0.0.0 by default" : bind.Text;
        var problem = $"is {value}, and `advertise_addr` is not set. Consul must then guess the address, and "
            + $"refuses to start if the host has no {kind} address or more than one.";
        var isDerivedFromAddress = !bind.Span.Exists;
        if (isDerivedFromAddress)
        {
            report(
                agent.AddressSpan,
                $"`address` {problem}",
                "Set `address` to the IP address of this host.",
                fileHelp: "Set `advertise_addr` to the address that other agents use.",
                condition: "address"
            );
            return;
        }

        var help = Address.IsIP(agent.Address)
            ? "Set `advertise_addr: \"${address}\"`. ConsulGen replaces `${address}` with each host's address."
            : "Set `advertise_addr` to the host's IP address, or to a template that finds it.";
        report(
            bind.Span,
            $"`bind_addr` {problem}",
            help,
            fileHelp: "Set `advertise_addr` to the address that other agents use.",
            condition: "bind-address"
        );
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
                    "Use the function that ends in `IP`, not `IPs`. Or write `\"${address}\"`.",
                    fileHelp: "Set `advertise_addr` to the address that other agents use.",
                    condition: "template"
                );
    }
}
