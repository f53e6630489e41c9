using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// The service mesh CA signs <c>auto_encrypt</c> certificates. Servers accept them from agents only with
/// <c>allow_tls</c> (agent/consul/server.go, since 1.5.2). Otherwise: "remote error: tls: bad certificate".
/// </summary>
internal sealed class AutoEncryptRemoved : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.auto_encrypt"];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter
            .KeptServers.Where(a =>
                a is { Old.Automatic.IssuesCertificates: true, New: { Automatic.TrustsMesh: false } next }
                && next.Tls.VerifyIncoming(TlsSettings.Rpc) is not null
            )
            .ToList();
        var clients = datacenter.Clients.Where(a => a.Old is { Automatic.RequestsCertificate: true }).ToList();
        if (servers.Count > 0 && clients.Count > 0)
            report(
                Severity.Error,
                servers[0].SpanOf("auto_encrypt.allow_tls", "auto_encrypt"),
                $"{AgentCount.Describe(servers, "server")} in {datacenter.Name} will stop accepting the "
                    + $"`auto_encrypt` certificates of {AgentCount.Describe(clients, "client")}. Servers change "
                    + "first, so these clients would lose their connection.",
                "First give the clients their own certificates, but keep `auto_encrypt.allow_tls: true` on the "
                    + "servers. Remove this key in the next change.",
                clients.Select(a => a.Name)
            );
    }
}
