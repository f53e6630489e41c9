using ConsulGen.Core.Consul;

namespace ConsulGen.Audit;

internal sealed class AnonymousTokenWrites : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var grants = (run.Read(datacenter.AnonymousGrants) ?? []).Allowing();
        run.Report(
            "Requests without a token have write access, or can read ACLs or the gossip keys.",
            "Give the applications their own tokens. Then remove these policies from the anonymous token.",
            "policies",
            grants
                .Where(g => g.Access == "write" || g.Intentions == "write" || g.Kind is "acl" or "keyring")
                .Select(g => g.Source)
        );
    }
}
