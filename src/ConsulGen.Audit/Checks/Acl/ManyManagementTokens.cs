namespace ConsulGen.Audit;

internal sealed class ManyManagementTokens : AuditCheck
{
    private const int MaxTokens = 2;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Tokens) is not { } tokens || run.Read(datacenter.Roles) is not { } roles)
            return;
        var managing = roles.Where(r => Manages(r.Policies)).Select(r => r.Id).ToHashSet();
        var found = tokens
            .Created.Where(t => t.ExpirationTime is null)
            .Where(t => Manages(t.Policies) || t.Roles?.Any(r => managing.Contains(r.Id)) is true)
            .Select(t => t.AccessorId)
            .ToList();
        if (found.Count > MaxTokens)
            run.Report(
                $"{found.Count} tokens have the policy `global-management`, and never expire.",
                "Keep one for emergencies and one for automation. Give people and applications narrower policies.",
                "tokens",
                found.Order(StringComparer.Ordinal)
            );

        static bool Manages(IReadOnlyList<AclLink>? policies) => policies?.Any(p => p.Id == AclLink.Management) is true;
    }
}
