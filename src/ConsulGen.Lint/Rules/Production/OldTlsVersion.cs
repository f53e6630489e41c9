using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class OldTlsVersion() : LintRule(isForProduction: true)
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Tls.IsOn))
            foreach (var setting in TlsSettings.Interfaces.Select(i => agent.Tls.Find(i, "tls_min_version")).Distinct())
                if (setting is { Value: ScalarValue { Text: "tls10" or "tls11" or "TLSv1_0" or "TLSv1_1" } version })
                    report(
                        agent.SpanOf(version),
                        "`tls_min_version` allows TLS before 1.2, which has known weaknesses.",
                        "Remove `tls_min_version` when all callers support TLS 1.2."
                    );
    }
}
