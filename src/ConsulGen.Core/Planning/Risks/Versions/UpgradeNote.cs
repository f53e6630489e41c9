using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Consul.Keys;
using ConsulGen.Core.Consul.Releases;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Planning.Risks.Versions;

/// <summary>A preparation that an upgrade needs, if the inventory uses what a release changes.</summary>
/// <param name="Release">The change, with the first release that has it.</param>
/// <param name="Before">
/// How bad it is if the preparation is missing while the older release still runs. Null if it belongs to the upgrade.
/// Info if the inventory doesn't show whether the cluster needs it.
/// </param>
/// <param name="Effect">What the release changes, as a sentence.</param>
/// <param name="Help">What to do, as a sentence.</param>
internal sealed record UpgradeNote(
    Feature Release,
    Severity? Before,
    Func<Agent, bool> Affects,
    string Effect,
    string Help
)
{
    /// <summary>Consul's documentation "Upgrading specific versions", under the release's heading.</summary>
    public static readonly ImmutableArray<UpgradeNote> All =
    [
        new(
            Feature.RaftProtocolThreeOnly,
            Severity.Error,
            a => a.IsServer && a.RaftProtocol < RaftProtocol.WithIds,
            $"Consul {Feature.RaftProtocolThreeOnly.Since} and later support only `raft_protocol: 3`.",
            "Set `raft_protocol: 3` on one server at a time."
        ),
        new(
            Feature.LicenseInFile,
            Severity.Warning,
            a => a is { IsServer: true, Version.IsEnterprise: true, HasLicense: false },
            $"Consul Enterprise {Feature.LicenseInFile.Since} and later don't accept a license " + "over the API.",
            "Set `license_path` or `CONSUL_LICENSE`."
        ),
        new(
            Feature.LicenseOfIbm,
            Severity.Warning,
            a => a.Version.IsEnterprise,
            $"Consul Enterprise {Feature.LicenseOfIbm.Since} and later need a license from IBM instead of HashiCorp.",
            "Install the IBM license on all agents and snapshot agents while they run "
                + $"{Feature.LicenseOfIbmTaken.Since} or later."
        ),
        new(
            Feature.LegacyAclsGone,
            Severity.Warning,
            a => a.Acl.IsOn,
            $"Consul {Feature.LegacyAclsGone.Since} and later reject legacy ACL tokens.",
            "Run `consul acl token list`, and replace tokens with \"Legacy: true\"."
        ),
        new(
            Feature.PeeringByDefault,
            Severity.Warning,
            a => a.Config.Map("peering").Flag("enabled") is true,
            $"Consul {Feature.PeeringByDefault.Since} and later reject peerings of earlier releases.",
            "Delete the peerings."
        ),
        new(
            Feature.GrpcTlsPort,
            null,
            a => GrpcPorts.Find(a).Any(p => p.Value),
            $"Consul {Feature.GrpcTlsPort.Since} and later use plaintext on `ports.grpc`.",
            "Set `ports.grpc_tls` to the port that uses TLS today."
        ),
        new(
            Feature.TransparentProxyByNftables,
            null,
            a => AgentDefinitions.FromAgent(a).Services.Any(DefinitionKeys.IsTransparentProxy),
            $"Consul {Feature.TransparentProxyByNftables.Since} and later redirect traffic to transparent proxies with "
                + "nftables.",
            "Install `nft` on hosts with transparent proxies, and remove Consul's iptables rules there."
        ),
        new(
            Feature.UnknownJsonFieldsRejected,
            Severity.Info,
            _ => true,
            $"Consul {Feature.UnknownJsonFieldsRejected.Since} and later reject API requests with unknown fields "
                + "(\"json: unknown field\"). Older client libraries send such fields.",
            "Update the Consul libraries of programs that register services or checks."
        ),
        new(
            Feature.CommonNameIgnored,
            Severity.Info,
            a => a.Tls.VerifyServerHostname is not null,
            $"Consul {Feature.CommonNameIgnored.Since} and later reject certificates that have the server's name only "
                + "as their Common Name.",
            "Check that the servers' certificates have their name as a Subject Alternative Name."
        ),
        new(
            Feature.Sha1CertificatesRejected,
            Severity.Info,
            a => a.Tls.IsOn,
            $"Consul {Feature.Sha1CertificatesRejected.Since} and later reject certificates with a SHA-1 signature.",
            "Replace certificates that are signed with SHA-1."
        ),
        new(
            Feature.GrpcTlsPort,
            Severity.Info,
            a => a.Ports["grpc"] > 0,
            $"The service mesh of Consul {Feature.GrpcTlsPort.Since} and later doesn't work with early releases "
                + "of Nomad 1.4, or older ones.",
            "If Nomad runs your proxies, upgrade it to the newest 1.4 or later."
        ),
        new(
            Feature.TokenInUrlDeprecated,
            Severity.Info,
            a => a.Acl.IsOn,
            $"Consul {Feature.TokenInUrlDeprecated.Since} and later log a warning for each request with `?token=`.",
            "Let programs send their token in the header `X-Consul-Token`."
        ),
        new(
            Feature.ServerMetadataFile,
            Severity.Info,
            a => a.IsServer,
            $"Servers with Consul {Feature.ServerMetadataFile.Since} and later refuse to start if "
                + "`server_metadata.json` is older than 7 days. A release that you ran earlier can have left this "
                + "file.",
            "If `data_dir` of a server contains `server_metadata.json`, delete this file."
        ),
        new(
            Feature.DoubledMetricPrefixGone,
            Severity.Info,
            a => a.IsServer && (a.Metrics.AreForPrometheus || a.Metrics.AreSent),
            $"Consul {Feature.DoubledMetricPrefixGone.Since} and later have no metrics whose names begin with "
                + "`consul.consul.state`.",
            "Change your dashboards and alerts to `consul.state`."
        ),
    ];

    /// <summary>Sentences with the preparations for a hop, and the keys that it renames or removes.</summary>
    /// <param name="old">The datacenter before the first hop.</param>
    public static IEnumerable<string> For(UpgradeHop hop, Datacenter old, ImmutableArray<AgentKey> keys)
    {
        foreach (var note in All)
            if (hop.Crosses(note.Release.Since) && old.Agents.Any(note.Affects))
                yield return note.Help;
        var removed = keys.Where(k => k.Removed is { } release && hop.Crosses(release))
            .ToLookup(k => k.ReplacementFor(hop.To) is null);
        if (removed[true].Any())
            yield return $"Remove {string.Join(", ", removed[true].Select(k => $"`{k.Path}`"))}.";
        var renamed = removed[false]
            .Concat(keys.Where(k => k.WarnsSince is { } since && hop.Crosses(since) && k.Removed is null))
            .Select(k => (k.Path, New: k.ReplacementFor(hop.To)?.Key))
            .Where(k => k.New is not null)
            .ToList();
        var moved = renamed.ToLookup(k =>
            k.New!.EndsWith("." + k.Path, StringComparison.Ordinal) ? k.New[..^(k.Path.Length + 1)] : ""
        );
        foreach (var block in moved.Where(b => b.Key.Length > 0))
            yield return $"Move {string.Join(", ", block.Select(k => $"`{k.Path}`"))} into `{block.Key}`.";
        if (moved[""].Any())
            yield return $"Replace {string.Join(", ", moved[""].Select(k => $"`{k.Path}` with `{k.New}`"))}.";
    }

    /// <summary>The keys that the inventory uses in a datacenter, each once.</summary>
    public static ImmutableArray<AgentKey> KeysOf(Topology topology, Datacenter datacenter)
    {
        var keys = new SortedDictionary<string, AgentKey>(StringComparer.Ordinal);
        AgentKeyWalk.WalkDeclared(datacenter.Agents, visit =>
        {
            if (visit.Key is { } key)
                keys.TryAdd(key.Path, key);
            return true;
        });
        return [.. keys.Values];
    }
}
