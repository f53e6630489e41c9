using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issues 6819 and 11684. Run with 1.12.9 and Vault 2.0.1.</remarks>
internal sealed class VaultPathShared : LintRule
{
    private const string Key = "intermediate_pki_path";

    /// <summary>The place in Vault where a datacenter keeps its intermediate CA.</summary>
    private sealed record Mount(string Address, string Namespace, string Path);

    public override void Check(Topology topology, Report report)
    {
        var servers = topology.Datacenters.SelectMany(datacenter => datacenter.Servers.Take(1));
        foreach (var users in servers.GroupBy(FindMount))
        {
            if (users.Key is null || users.ToList() is not [var first, var second, ..])
                continue;
            report(
                second.SpanOf(VaultSettingsOf(second)[Key]),
                $"{first.Datacenter} and {second.Datacenter} overwrite each other's mesh CA, because "
                    + $"they use the same `{Key}` in Vault.",
                "Add `${datacenter}` to the path.",
                fileHelp: "Give each datacenter its own path."
            );
        }
    }

    private static EntryFields VaultSettingsOf(Agent server) => new(server.Config.Map("connect").Map("ca_config"));

    private static Mount? FindMount(Agent server)
    {
        if (!server.Mesh.IsOn || server.Config.Map("connect").Text("ca_provider") != "vault")
            return null;
        var vault = VaultSettingsOf(server);
        if (vault.Text(Key).Length == 0 || !IsSameEverywhere(vault.Text("address"), server))
            return null;
        var namespaceKey = vault.Has("intermediate_pki_namespace") ? "intermediate_pki_namespace" : "namespace";
        return new Mount(vault.Text("address").TrimEnd('/'), vault.Text(namespaceKey), vault.Text(Key).Trim('/'));
    }

    /// <summary>Loopback addresses and Consul's own names can lead to another Vault in each datacenter.</summary>
    private static bool IsSameEverywhere(string address, Agent server) =>
        Uri.TryCreate(address, UriKind.Absolute, out var url)
        && !url.IsLoopback
        && !url.Host.EndsWith($".service.{DnsService.DomainOf(server)}", StringComparison.Ordinal);
}
