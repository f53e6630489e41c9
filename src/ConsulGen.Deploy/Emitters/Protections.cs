using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>
/// The settings with which ACLs, TLS and gossip encryption protect an agent. Before a takeover, the engine compares
/// them with those of the running agent: see <c>list_protections</c> in <c>consul/settings.py</c>.
/// </summary>
internal static class Protections
{
    public static IEnumerable<string> List(Agent agent)
    {
        var tls = agent.Tls;
        var hasAcls = agent.Acl.IsOn;
        var hasKey = agent.Gossip.HasKey;
        List<(string Name, bool IsOn)> all =
        [
            ("acl.enabled", hasAcls),
            ("acl.default_policy", agent.Acl.DeniesByDefault),
            ("acl.down_policy", hasAcls && AclText("down_policy") != "allow"),
            ("acl.enable_key_list_policy", hasAcls && AclText("enable_key_list_policy") == "true"),
            ("encrypt", hasKey),
            ("encrypt_verify_incoming", hasKey && agent.Gossip.VerifiesIncoming),
            ("encrypt_verify_outgoing", hasKey && agent.Gossip.VerifiesOutgoing),
            ("verify_outgoing", tls.VerifyOutgoing(TlsSettings.Rpc) is not null),
            ("verify_server_hostname", tls.VerifyServerHostname is not null),
            ("ports.http", !agent.Ports["http"].IsOpen),
        ];
        foreach (var side in tls.IsEmpty ? [] : TlsSettings.Interfaces)
        {
            all.Add(($"tls.{side}.verify_incoming", tls.VerifyIncoming(side) is not null || IsClosed(agent, side)));

            // The last digit of `tls12` or `TLSv1_2` is the minor version. Without the key, TLS 1.2 is assumed.
            var oldest = $"{tls.Find(side, "tls_min_version")?.Value}".LastOrDefault('2');
            all.Add(($"tls.{side}.tls_min_version=1.2", oldest >= '2'));
            all.Add(($"tls.{side}.tls_min_version=1.3", oldest >= '3'));
        }

        return all.Where(protection => protection.IsOn).Select(protection => protection.Name);

        string? AclText(string key) => agent.Config.Map("acl").Text(key) ?? agent.Config.Text("acl_" + key);
    }

    private static bool IsClosed(Agent agent, string side) =>
        side switch
        {
            TlsSettings.Https => !agent.Ports["https"].IsOpen,
            TlsSettings.Grpc => !agent.Ports[agent.Version.Has(Feature.GrpcTlsPort) ? "grpc_tls" : "grpc"].IsOpen,
            _ => false,
        };
}
