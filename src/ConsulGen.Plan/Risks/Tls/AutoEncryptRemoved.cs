namespace ConsulGen.Plan;

/// <summary>
/// The service mesh CA signs <c>auto_encrypt</c> certificates. Servers accept them from agents only with
/// <c>allow_tls</c> (agent/consul/server.go, since 1.5.2). Otherwise: "remote error: tls: bad certificate".
/// </summary>
internal sealed class AutoEncryptRemoved()
    : RiskRule(
        "auto-encrypt-removed",
        Severity.Error,
        "Servers stop accepting `auto_encrypt` certificates that clients still use"
    )
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (AutoEncryptRemoval.Find(datacenter) is not { } end)
                continue;
            report(
                end.ClientsCanGoFirst ? Severity.Warning : Severity.Error,
                end.Servers[0].SpanOf("auto_encrypt.allow_tls", "auto_encrypt"),
                $"{AgentCount.Describe(end.Servers, "servers")} in {datacenter.Name} will stop accepting the "
                    + $"`auto_encrypt` certificates of {AgentCount.Describe(end.Clients, "clients")}. Each client "
                    + $"needs its own certificate before then. Otherwise, it loses its connection to the servers.",
                end.ClientsCanGoFirst
                    ? "Follow the steps of this plan. The clients get their own certificates before the servers change."
                    : "First give the clients their own certificates, but keep `auto_encrypt.allow_tls: true` on the "
                        + "servers. Remove this key in the next change.",
                end.Clients.Select(a => a.Name)
            );
        }
    }
}
