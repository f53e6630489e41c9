using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issues 6819 and 11684. Run with 1.12.9 and Vault 2.0.1.</remarks>
internal sealed class VaultPathShared : LintRule
{
    private const string Key = "intermediate_pki_path";

    public override void Check(Topology topology, Report report)
    {
        var mounts =
            from server in topology.Datacenters.SelectMany(d => d.Servers.Take(1))
            let connect = server.Config.Map("connect")
            let vault = new EntryFields(connect.Map("ca_config"))
            where server.Mesh.IsOn && connect.Text("ca_provider") == "vault"
            where vault.Text(Key).Length > 0 && IsSameEverywhere(vault.Text("address"), server)
            group (Server: server, Path: vault[Key]) by (
                vault.Text("address").TrimEnd('/'),
                vault.Text(vault.Has("intermediate_pki_namespace") ? "intermediate_pki_namespace" : "namespace"),
                vault.Text(Key).Trim('/')
            );
        foreach (var mount in mounts)
            if (mount.ToList() is [var first, var second, ..])
                report(
                    second.Server.SpanOf(second.Path),
                    $"{first.Server.Datacenter} and {second.Server.Datacenter} overwrite each other's mesh CA, because "
                        + $"they use the same `{Key}` in Vault.",
                    "Add `${datacenter}` to the path."
                );
    }

    /// <summary>Loopback addresses and Consul's own names can lead to another Vault in each datacenter.</summary>
    private static bool IsSameEverywhere(string address, Agent server) =>
        Uri.TryCreate(address, UriKind.Absolute, out var url)
        && !url.IsLoopback
        && !url.Host.EndsWith($".service.{DnsService.DomainOf(server)}", StringComparison.Ordinal);
}
