namespace ConsulGen.Audit;

internal sealed class DefaultTokenPrivileged : AuditCheck
{
    private static bool IsPrivileged(Grant grant) =>
        grant
            is { Kind: "acl" or "keyring" }
                or { Kind: "key", CoversAll: true }
                or { Kind: "operator" or "mesh", Access: "write" };

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, grants) in run.ReadEach(a => a.DefaultGrants))
            if (grants.Allowing().FirstOrDefault(IsPrivileged) is { } grant)
                run.Report(
                    $"Requests without a token get the agent's default token, which has `{grant.Kind}` access through "
                        + $"the policy \"{grant.Source}\".",
                    "Give applications their own tokens, and let the default token read only services and nodes.",
                    agent
                );
    }
}
