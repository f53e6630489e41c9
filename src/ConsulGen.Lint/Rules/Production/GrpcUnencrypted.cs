using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GrpcUnencrypted() : LintRule(isForProduction: true)
{
    public override void Check(Topology topology, Report report)
    {
        // Versions without `ports.grpc_tls` are left out, because there, `ports.grpc` can use TLS.
        var open = topology.Agents.Where(a => a.Version.Has(Feature.GrpcTlsPort) && Listening.IsOpen(a, "grpc"));
        foreach (var agents in open.GroupBy(a => Listening.SpanOf(a, "grpc").SpanOr(a)))
            report(
                agents.Key,
                $"The gRPC port of {HostList.Summarize([.. agents])} listens on the network without TLS. Attackers "
                    + $"there can read the tokens and private keys of proxies that use it.",
                "Move proxies on other machines to `ports.grpc_tls`. Then set `addresses.grpc` to 127.0.0.1."
            );
    }
}
