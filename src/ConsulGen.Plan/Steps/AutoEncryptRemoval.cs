namespace ConsulGen.Plan;

/// <summary>
/// Servers that stop accepting certificates from auto_encrypt, and clients that still have these. The clients must
/// change first. The mesh's CA signs these certificates, and servers trust it for agents only while auto_encrypt is on
/// (agent/consul/server.go, since 1.5.2).
/// </summary>
internal sealed record AutoEncryptRemoval(ImmutableArray<AgentChange> Servers, ImmutableArray<AgentChange> Clients)
{
    /// <summary>
    /// Whether all clients get their own certificates, and none is upgraded, because servers are upgraded first.
    /// </summary>
    public bool ClientsCanGoFirst =>
        Clients.All(c => c.New is null || (!c.New.Tls.GetsCertificate && c.VersionChange() is null));

    /// <returns>Null if no client loses its connection.</returns>
    public static AutoEncryptRemoval? Find(DatacenterChange datacenter)
    {
        var end = new AutoEncryptRemoval(
            [
                .. datacenter.KeptServers.Where(a =>
                    a is { Old: { } old, New: { } next }
                    && old.Automatic.IssuesCertificates
                    && !next.Automatic.TrustsMesh
                    && next.Tls.VerifyIncoming(TlsSettings.Rpc) is not null
                ),
            ],
            [.. datacenter.Agents.Where(a => a.Old is { IsServer: false } old && old.Automatic.RequestsCertificate)]
        );
        return end.Servers.IsEmpty || end.Clients.IsEmpty ? null : end;
    }
}
