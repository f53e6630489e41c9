using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports changed ports and addresses of the API and of DNS, which applications must follow.</summary>
internal sealed class ClientPortChanged : RiskRule
{
    private static readonly ImmutableArray<string> Ports = ["http", "https", "grpc", "grpc_tls", "dns"];

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.addresses",
            "agent.client_addr",
            "agent.ports.dns",
            "agent.ports.grpc",
            "agent.ports.grpc_tls",
            "agent.ports.http",
            "agent.ports.https",
        ];

    /// <summary>
    /// Nothing uses the ports of an added host yet, so they are judged as safe, unless the host's own addresses open
    /// them to the network.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.KeyPath.Names switch
        {
            _ when base.Judges(difference, change) => true,
            [_, "addresses", var port] => !Listening.IsOpen((Agent)difference.NewHost!, port),
            [_, "client_addr"] => !Ports.Any(port => Listening.IsOpen((Agent)difference.NewHost!, port)),
            _ => true,
        };

    public override void Check(TopologyChange change, Report report)
    {
        var datacenters = change.Datacenters.Select(d => d with { Agents = [.. change.Pairs.AgentsIn(d)] });
        foreach (var datacenter in datacenters)
            ReportLoopbackClosed(datacenter, report);
        foreach (var datacenter in datacenters)
            foreach (var port in Ports)
            {
                ReportLocalOnly(datacenter, port, report);
                ReportMoved(datacenter, port, change, report);
            }
    }

    private static void ReportMoved(DatacenterChange datacenter, string port, TopologyChange change, Report report)
    {
        var agents = datacenter.Agents.FindKept((old, next) => MovesPort(old, next, port));
        // lookup-broken reports these hosts.
        if (port == "dns")
            agents.RemoveAll(agent => change.Pairs.LosesDns(agent.Agent));
        if (agents is not [var first, ..])
            return;
        var to = first.Agent.Ports[port];
        var example = port == "http" ? ", such as the HTTPS port" : "";
        report(
            Severity.Warning,
            first.SpanOf("ports." + port),
            $"The {port} port of {AgentCount.Describe(agents, "agent")} in {datacenter.Name} "
                + $"{Describe(first.Old?.Ports[port], to)}. Programs that use the old port will fail.",
            to.IsOpen
                ? $"Point these programs to port {to} when their agent restarts. To avoid an outage, first "
                    + $"switch them to another port that stays open{example}."
                : "Move the programs to another port first, and close this one in a later change.",
            agents.Select(a => a.Name)
        );
    }

    /// <summary>Reports a port that stays, but accepts only connections from the same host.</summary>
    private static void ReportLocalOnly(DatacenterChange datacenter, string port, Report report)
    {
        var agents = datacenter.Agents.Where(a => !a.IsSame).FindKept((old, next) => BecomesLocal(old, next, port));
        if (agents is not [var first, ..])
            return;
        report(
            Severity.Warning,
            first.SpanOf("addresses." + port, "client_addr"),
            $"The {port} port of {AgentCount.Describe(agents, "agent")} in {datacenter.Name} will listen on "
                + $"{Listening.Describe(first.Agent, port)}. Programs on other machines lose access, such as "
                + "Prometheus or DNS forwarders.",
            "First let these programs use an agent on their own machine.",
            agents.Select(a => a.Name)
        );
    }

    /// <summary>
    /// Reports an API that leaves 127.0.0.1, where Consul's commands and libraries connect by default.
    /// </summary>
    private static void ReportLoopbackClosed(DatacenterChange datacenter, Report report)
    {
        var agents = datacenter.Agents.Where(a => !a.IsSame).FindKept(LeavesLoopback);
        if (agents is [var first, ..])
            report(
                Severity.Warning,
                first.SpanOf("addresses.http", "client_addr"),
                $"The HTTP API of {AgentCount.Describe(agents, "agent")} in {datacenter.Name} will stop listening on "
                    + "127.0.0.1. Local programs that use this default fail, such as `consul members` and Vault.",
                "Keep 127.0.0.1 in the list, such as `\"127.0.0.1 ${address}\"`. Or first set `CONSUL_HTTP_ADDR` for "
                    + "these programs.",
                agents.Select(a => a.Name)
            );
    }

    private static bool MovesPort(Agent old, Agent next, string port)
    {
        if (!old.Ports[port].IsOpen || old.Ports[port] == next.Ports[port])
            return false;
        // Nothing has used a port that only a newer release opens by default.
        return PortName.Find(port) is { } name && name.ExistsIn(old.Version);
    }

    private static bool BecomesLocal(Agent old, Agent next, string port) =>
        next.Ports[port] == old.Ports[port] && Listening.IsOpen(old, port) && Listening.IsLocalOnly(next, port);

    private static bool LeavesLoopback(Agent old, Agent next)
    {
        if (!old.Ports.Http.IsOpen || !next.Ports.Http.IsOpen || Listening.LocalAddressOf(old, "http") != "127.0.0.1")
            return false;
        return Listening.IsKnown(next, "http") && Listening.LocalAddressOf(next, "http") != "127.0.0.1";
    }

    private static string Describe(Port? from, Port to) =>
        to.IsOpen ? $"changes from {from} to {to}" : $"({from}) will be closed";
}
