using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

internal sealed class AnonymousTokenReadsKeys : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var grant in (run.Read(datacenter.AnonymousGrants) ?? []).Allowing().Where(g => g.Kind == "key"))
            run.Report(
                $"Requests without a token can read {(grant.CoversAll ? "all" : "some")} keys.",
                "Give the applications their own tokens. Then remove these policies from the anonymous token.",
                "policies",
                [grant.Source],
                grant.CoversAll ? Severity.Error : Severity.Warning
            );
    }
}
