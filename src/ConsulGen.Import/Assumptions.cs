using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Derives settings that an inventory needs and that no agent's configuration contains.</summary>
internal static class Assumptions
{
    /// <summary>How the datacenters are connected, judged by their servers' settings.</summary>
    public static Federation InferFederation(ImmutableArray<ImportedHost> hosts)
    {
        var servers = hosts.Where(h => h.IsServer).ToList();
        if (servers.Select(s => s.Datacenter).Distinct(StringComparer.Ordinal).Count() < 2)
            return Federation.Wan;
        if (servers.Exists(s => s.Agent.Map("connect").Flag("enable_mesh_gateway_wan_federation") is true))
            return Federation.MeshGateways;
        string[] joined = ["retry_join_wan", "start_join_wan", "primary_datacenter", "acl_datacenter"];
        return servers.Exists(s => Array.Exists(joined, key => s.Agent[key] is not null))
            ? Federation.Wan
            : Federation.None;
    }

    /// <summary>
    /// The <c>tls</c> block that leaves an agent's certificates on its host, and adds no setting. Empty without TLS.
    /// </summary>
    public static MapValue KeepCertificates(MapValue config)
    {
        string[] files = ["ca_file", "ca_path", "cert_file"];
        var hasFiles = Setting.FindAll(config).Any(s => files.Any(key => s.Name == key || IsInTls(s.Name, key)));
        return hasFiles ? Tls.KeepCertificates(config, isServer: config.Flag("server") is true) : MapValue.Empty;

        static bool IsInTls(string name, string key) => name.Split('.') is ["tls", _, var last] && last == key;
    }

    /// <summary>Gives every host a release, and reports where it comes from.</summary>
    public static ImmutableArray<ImportedHost> AddReleases(ImmutableArray<ImportedHost> hosts, FindingBag findings)
    {
        if (hosts.All(HasRelease))
            return hosts;
        var unknown = hosts.RemoveAll(HasRelease);
        var names = HostNames.Short(unknown.Select(h => h.Name).Distinct().Order(NaturalOrder.Instance));
        var known = hosts
            .Select(h => ConsulVersion.Parse(h.Consul.Text("version") ?? ""))
            .OfType<ConsulVersion>()
            .Distinct()
            .Where(v => unknown.All(h => HasAllKeys(v, h)))
            .ToList();
        var release = known.Count > 0 ? known.Max() : NewestPossibleRelease(hosts);
        // Clients get their license from the servers, so one license counts for all hosts.
        if (known.Count == 0 && hosts.Any(HasLicense))
            release = release with { Edition = "ent" };
        findings.Add(
            known.Count > 0 ? ImportRules.Assumed : ImportRules.Todo,
            SourceSpan.None,
            known.Count > 0
                ? $"The inventory assumes Consul {release} for {names}, because other hosts run it."
                : $"The imported files don't show the Consul version of {names}.",
            "Run `consul version` on a host, and set `consul.version`."
        );
        var version = MapValue.Derived(("version", ScalarValue.From(release.ToString())));
        return [.. hosts.Select(h => HasRelease(h) ? h : h with { Consul = Merge.Maps(version, h.Consul) })];
    }

    /// <summary>The recommended release, or the newest that has all keys of the hosts.</summary>
    private static ConsulVersion NewestPossibleRelease(ImmutableArray<ImportedHost> hosts)
    {
        var removed = hosts
            .SelectMany(h => h.Agent.Entries)
            .Select(e => AgentKeys.Instance.Find("", e.Key)?.Removed)
            .OfType<ConsulVersion>()
            .ToList();
        // Servers on one machine would collide on the default port for gRPC with TLS, so choose a version from before
        // that port.
        var withDefaultPort = hosts.Where(h => h.IsServer && h.Agent.Map("ports")["grpc_tls"] is null);
        var wouldCollide = withDefaultPort.CountBy(h => h.Address).Any(machine => machine.Value > 1);
        if (wouldCollide)
            removed.Add(Feature.GrpcTlsPort.Since.Earliest);
        return removed.Count == 0 ? ConsulVersion.Recommended : UpgradePath.Lines.Last(line => line < removed.Min());
    }

    private static bool HasAllKeys(ConsulVersion release, ImportedHost host) =>
        Setting.FindAll(host.Agent).All(s => AgentKeys.Instance.Find(s.Name)?.IsIntroducedAtOrBefore(release) ?? true);

    private static bool HasLicense(ImportedHost host) =>
        DefinitionKeys.IsSet(host.Agent, "license_path")
        || host.Environment.Entries.Where(variable => variable.Value is not ScalarValue { Text: "" })
            .Select(variable => variable.Key)
            .Concat(host.Found.Launch?.Variables ?? [])
            .Any(name => name is "CONSUL_LICENSE" or "CONSUL_LICENSE_PATH");

    private static bool HasRelease(ImportedHost host) => host.Consul["version"] is not null;
}
