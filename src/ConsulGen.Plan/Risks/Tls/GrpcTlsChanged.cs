using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <inheritdoc cref="GrpcPorts"/>
internal sealed class GrpcTlsChanged : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.tls.grpc.use_auto_cert"];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var agents = datacenter.Agents.Where(a => FindSwitchedPort(a) is not null).ToList();
        if (agents is not [var first, ..] || FindSwitchedPort(first) is not var (port, isEncrypted))
            return;
        report(
            Severity.Error,
            first.SpanOf("consul.version", "ports.grpc_tls", "ports.grpc", "ports.https", "tls", "cert_file"),
            $"gRPC port {port} of {AgentCount.Describe(agents, "agent")} in {datacenter.Name} will switch "
                + $"from {(isEncrypted ? "plaintext to TLS" : "TLS to plaintext")}. Running Envoy proxies lose "
                + $"their connection to the agent.",
            isEncrypted
                ? TlsHelp(first.Agent)
                : $"To keep TLS on this port, set `agent.ports.grpc_tls: {port}`. Set `ports.grpc` to another port, or "
                    + $"to -1.",
            agents.Select(a => a.Name)
        );
    }

    private static string TlsHelp(Agent agent) =>
        agent.Version.Has(Feature.GrpcTlsPort)
            ? "Open a separate port for TLS with `ports.grpc_tls`. Close the plaintext port when all proxies use the "
                + "new one."
            : $"Consul {agent.Version} can't serve gRPC with and without TLS. Accept this risk, and right after each "
                + "agent restarts, restart its proxies with `https://` in `-grpc-addr`, and with the CA of the agent's "
                + "certificate. With `auto_encrypt`, that is the mesh's CA.";

    private static (int Port, bool IsEncrypted)? FindSwitchedPort(AgentChange agent)
    {
        if (agent is not { Old: { } old, New: { } next, IsSame: false })
            return null;
        var after = GrpcPorts.Find(next);
        foreach (var (port, wasEncrypted) in GrpcPorts.Find(old))
            if (after.TryGetValue(port, out var isEncrypted) && isEncrypted != wasEncrypted)
                return (port, isEncrypted);
        return null;
    }
}
