namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 11504 and 22613.</remarks>
internal sealed class LoginTokensLeak : AuditCheck
{
    private const int MinTokens = 100;
    private const int MaxPerNode = 20;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Tokens) is not { LoginsWithoutExpiry: { Count: > 0 } logins })
            return;
        var limit = Math.Max(MinTokens, MaxPerNode * (run.Read(datacenter.Nodes)?.Count ?? 0));
        foreach (var (method, count) in logins.Where(l => l.Value > limit))
            run.Report(
                $"An auth method has {count:N0} tokens that never expire.",
                "Delete only those of workloads that have ended, and find out why these don't log out.",
                "auth methods",
                [method]
            );
    }
}
