using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

internal sealed class DefaultTokenPrivileged : AuditCheck
{
    private static bool IsPrivileged(Grant grant) =>
        grant.Kind switch
        {
            "acl" or "keyring" => true,
            "key" => grant.CoversAll,
            "operator" or "mesh" => grant.Access == "write",
            _ => false,
        };

    /// <summary>Such a token can replace any service or node, release any lock, or stop any agent.</summary>
    private static bool WritesAll(Grant grant) =>
        grant.CoversAll && (grant.Access == "write" || grant.Intentions == "write");

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, grants) in run.ReadEach(a => a.DefaultGrants))
            // `MaxBy` prefers a privileged grant, which is an error, to one that is only a warning.
            if (grants.Allowing().Where(g => IsPrivileged(g) || WritesAll(g)).MaxBy(IsPrivileged) is { } grant)
                run.Report(
                    $"Requests without a token get the agent's default token, which has `{grant.Kind}` access through "
                        + $"the policy \"{grant.Source}\".",
                    "Give applications, and the services in the agent's files, their own tokens. Then let the default "
                        + "token read only services and nodes.",
                    agent,
                    IsPrivileged(grant) ? Severity.Error : Severity.Warning
                );
    }
}
