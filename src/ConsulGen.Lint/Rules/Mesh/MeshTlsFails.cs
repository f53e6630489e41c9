using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>CHANGELOG 2.1.1 (24083), and agent/structs/config_entry_mesh.go.</remarks>
internal sealed class MeshTlsFails : MeshRule
{
    private const string Tls13 = "TLSv1_3";

    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var (agent, entry, _) in WrittenEntry.In(topology).Where(written => written.Fields.Kind == "mesh"))
        {
            var outgoing = entry.In("tls").In("outgoing");
            var hasNoMaximum = outgoing.Text("tls_max_version") is "" or "TLS_AUTO";
            if (outgoing.Text("tls_min_version") != Tls13)
                CheckCurves(agent, outgoing, report);
            else if (hasNoMaximum && FindAgentWithoutFix(topology) is { } old)
                report(
                    agent.SpanOf(outgoing["tls_min_version"]),
                    $"Each call through the service mesh fails, because with Consul {old.Version}, Envoy's highest "
                        + $"version for outgoing calls stays TLS 1.2.",
                    $"Add `tls_max_version: {Tls13}` to `tls.outgoing`.",
                    cause: "tls_min_version",
                    condition: "max-version"
                );
        }
    }

    private static void CheckCurves(Agent agent, EntryFields outgoing, Report report)
    {
        var curves = outgoing["ecdh_curves"]?.Texts().ToList() ?? [];
        if (curves.Count > 0 && !curves.Contains("P-256"))
            report(
                agent.SpanOf(outgoing["ecdh_curves"]),
                "Calls through the service mesh fail with TLS 1.2, because its certificates need the curve P-256.",
                $"Add `P-256` to `ecdh_curves`, or set `tls_min_version` and `tls_max_version` to `{Tls13}`.",
                condition: "cipher-suites"
            );
    }

    /// <summary>A proxy gets its settings from its own agent. If the inventory has no proxy, any agent can.</summary>
    private static Agent? FindAgentWithoutFix(Topology topology)
    {
        var withProxies = topology.DistinctAgents.Where(agent => agent.Mesh.HasServices).ToList();
        return (withProxies.Count > 0 ? withProxies : [.. topology.DistinctConfigs]).Find(agent =>
            agent.HasKnownVersion && !agent.Version.Has(Feature.MeshMaximumFollowsMinimum)
        );
    }
}
