namespace ConsulGen.Lint;

/// <remarks>
/// An agent also applies its own default_policy to its API. Tried with 1.8.4 and 1.10.11: a client that denies answers
/// 403 to requests for metrics, self and register. If the servers deny, a client that allows makes no difference.
/// </remarks>
internal sealed class DefaultPolicyDiffers()
    : LocalRule("default-policy-differs", Severity.Warning, "Clients deny requests that the servers allow")
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (!datacenter.Servers.Any(s => s.Acl.IsOn) || datacenter.Servers.Any(s => s.Acl.DeniesByDefault))
            return;
        var denying = datacenter.Clients.Where(c => c.Acl.DeniesByDefault).ToList();
        if (denying is not [var first, ..])
            return;
        report(
            first.Acl.DefaultPolicy?.Span.SpanOr(first) ?? first.Span,
            $"{HostList.Summarize(denying)} {(denying.Count == 1 ? "denies" : "deny")} API requests without a "
                + $"token, but the servers in {datacenter.Name} allow such requests. Without a token, Prometheus "
                + $"can't read this client's metrics, and services can't register on it.",
            "Set `acl.default_policy` to the same value (`allow` or `deny`) on servers and clients."
        );
    }
}
