using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AppCannotConnect : LintRule
{
    private const string NoPlainGrpc = "it has no gRPC port without TLS";

    public override void Check(Topology topology, Report report)
    {
        var problems =
            from agent in topology.Agents
            from app in agent.Apps
            let reason = FindReason(agent, app)
            where reason is not null
            group agent.Name by (app.Span, app.Name, reason);
        foreach (var hosts in problems)
            report(
                hosts.Key.Span,
                $"{hosts.Key.Name} can't use the agent of {HostNames.Short(hosts)}, because {hosts.Key.reason}.",
                hosts.Key.reason == NoPlainGrpc
                    ? "Remove `ports.grpc` and `addresses.grpc` for these hosts. `envoy` then sets them."
                    : "Open `ports.http` on these hosts, with `addresses.http: 127.0.0.1`."
            );
    }

    private static bool HasPlainGrpc(Agent agent) =>
        agent.Ports.Grpc.IsOpen && !(Listening.KnownBindsOf(agent, "grpc").IsEmpty && Listening.IsKnown(agent, "grpc"));

    private static string? FindReason(Agent agent, App app) =>
        HttpApi.FromAgent(agent) switch
        {
            null => "it has no HTTP API",
            _ when app.Preset == AppPreset.Envoy && !HasPlainGrpc(agent) => NoPlainGrpc,
            { Socket: not null } when app.Preset != AppPreset.Generic => "its API has only a Unix socket",
            { Client: not null } => "its API requires a client certificate",
            // An external CA file can contain the mesh's root. auto-encrypt-without-http warns about it.
            _ when agent.HasExternalCertificates => null,
            { Ca: not null } when !agent.IsServer && agent.HasAutoEncryptPreset =>
                "its API has only a certificate from auto_encrypt, whose CA isn't in a file",
            _ => null,
        };
}
