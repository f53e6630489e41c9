using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GrpcUnencrypted() : LintRule(isForProduction: true)
{
    public override void Check(Topology topology, Report report)
    {
        // The rule api-unencrypted reports these as an error.
        var leaking = topology
            .Effects.Exposures.Where(exposure => exposure is { Missing: Safeguard.Https, Path.IsGrpc: true })
            .Select(exposure => exposure.Path.Span)
            .ToHashSet();
        // Versions without `ports.grpc_tls` are left out, because there, `ports.grpc` can use TLS.
        var open = topology.Agents.Where(a => a.Version.Has(Feature.GrpcTlsPort) && Listening.IsOpen(a, "grpc"));
        foreach (var agents in open.GroupBy(a => Listening.SpanOf(a, "grpc").SpanOr(a)))
            if (!leaking.Contains(agents.Key))
                report.ForHosts(agents, _ => agents.Key, Describe, Advise(agents.First()));
    }

    public static string Describe(HostList<Agent> hosts) =>
        $"The gRPC port of {hosts} listens on the network without TLS. Attackers there can "
        + $"read the tokens and private keys of proxies that use it.";

    public static string Advise(Agent agent) =>
        agent.Version.Has(Feature.GrpcTlsPort)
            ? "Move proxies on other machines to `ports.grpc_tls`. Then set `addresses.grpc` to 127.0.0.1."
            : "Set `addresses.grpc` to 127.0.0.1. Or set `ports.https`, which also turns on TLS for gRPC.";
}
