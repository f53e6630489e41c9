using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A preparation that an upgrade needs, if the inventory uses what a release changes.</summary>
/// <param name="Release">The change, with the first release that has it.</param>
/// <param name="Before">
/// How bad it is if the preparation is missing while the older release still runs. Null if another risk reports it.
/// Info if the inventory doesn't show whether the cluster needs it.
/// </param>
/// <param name="Consequence">What the release changes, as a sentence.</param>
/// <param name="Help">What to do, as a sentence.</param>
public sealed record UpgradeNote(
    Feature Release,
    Severity? Before,
    Func<Agent, bool> Affects,
    string Consequence,
    string Help
)
{
    /// <summary>Consul's documentation "Upgrading specific versions", and the source of each feature.</summary>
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
            $"Consul Enterprise {Feature.LicenseInFile.Since} and later don't accept a license over the API.",
            "Set `license_path` or `CONSUL_LICENSE`."
        ),
        new(
            Feature.XdsVersionThree,
            Severity.Warning,
            a => AgentDefinitions.FromAgent(a).Services.Any(HasXdsVersionTwo),
            $"Consul {Feature.XdsVersionThree.Since} and later use version 3 of Envoy's API, but your own JSON for "
                + "Envoy names types of version 2.",
            "Rewrite the `envoy_*_json` settings with the types of version 3."
        )
        {
            AffectsCluster = t => IssueConditions.HasEntry(t, "proxy-defaults", e => HasXdsVersionTwo(e.Map)),
        },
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
            Feature.LambdaAsExtension,
            Severity.Warning,
            _ => false,
            $"Consul {Feature.LambdaAsExtension.Since} and later ignore Lambda functions in `meta`.",
            "Move Lambda functions from `meta` to `envoy_extensions` of their `service-defaults`."
        )
        {
            AffectsCluster = t => IssueConditions.HasEntry(t, "service-defaults", HasLambdaInMeta),
            IsPartOfUpgrade = true,
        },
        new(
            Feature.OverridesNamePeer,
            Severity.Warning,
            _ => false,
            $"Consul {Feature.OverridesNamePeer.Since} and later apply `upstream_config.overrides` to the service of a "
                + "peer only if they name the peer.",
            "Add an override with `peer` for each such upstream while Consul 1.15 runs."
        )
        {
            AffectsCluster = HasOverrideWithoutPeer,
        },
        new(
            Feature.TransparentProxyByNftables,
            Severity.Warning,
            a => AgentDefinitions.FromAgent(a).Services.Any(DefinitionKeys.IsTransparentProxy),
            $"Consul {Feature.TransparentProxyByNftables.Since} and later redirect traffic to transparent proxies with "
                + "nftables.",
            "Install `nft` on hosts with transparent proxies, and remove Consul's iptables rules there."
        )
        {
            IsPartOfUpgrade = true,
        },
        new(
            Feature.ApiGatewayUsesMeshCertificate,
            Severity.Warning,
            _ => false,
            $"Consul {Feature.ApiGatewayUsesMeshCertificate.Since} and later serve HTTPS on all listeners of an API "
                + "gateway with `tls.enabled`. Plain HTTP clients of a listener without a certificate will fail.",
            "Remove `tls.enabled` from the `api-gateway` entry, or switch its clients to HTTPS."
        )
        {
            AffectsCluster = t => IssueConditions.HasEntry(t, "api-gateway", HasPlainListenerDespiteTls),
        },
        new(
            Feature.EnvoyJsonNeedsMeshWrite,
            Severity.Warning,
            a => a.Acl.IsOn && HasTokensOfOthers(a) && HasEnvoyJson(a),
            "The new release requires `mesh:write` to register a proxy with raw JSON for Envoy.",
            "Give that right to the tokens of these proxies. It covers the whole mesh."
        ),
        new(
            Feature.EnvoyJsonNeedsMeshWrite,
            Severity.Info,
            a => a.Acl.IsOn && (a.Mesh.HasServices || a.RunsJobs),
            "The new release requires `mesh:write` to register a proxy with raw JSON for Envoy over the API, and to "
                + "write `service-defaults` with such JSON, Lua or Wasm.",
            "Check the tokens of jobs and applications that do this."
        ),
        new(
            Feature.ClientCertificateHeaderRemoved,
            Severity.Info,
            a => a.Mesh.HasServices || a.RunsJobs,
            $"With Consul {Feature.ClientCertificateHeaderRemoved.Since} and later, proxies don't pass the header "
                + "`x-forwarded-client-cert` to their services.",
            "Check that no application identifies its callers by this header."
        ),
        new(
            Feature.RegistrationSizeLimited,
            Severity.Info,
            _ => true,
            $"Consul {Feature.RegistrationSizeLimited.Since} and later answer 413 if a request that registers a "
                + "service or a check, or updates a check, has more than 512 KiB.",
            "Check that no application sends that much, such as the output of a TTL check."
        ),
        new(
            Feature.ProxyCertificatesBySds,
            Severity.Info,
            a => a.Mesh.HasServices,
            "Sidecars and gateways close their established connections once when they get Consul "
                + $"{Feature.ProxyCertificatesBySds.Since} or later, by default after 10 minutes.",
            "Check that applications with long-lived connections through the mesh reconnect."
        ),
        new(
            Feature.LeafAndCheckRightsEnforced,
            Severity.Info,
            a => a.Acl.IsOn,
            $"Consul {Feature.LeafAndCheckRightsEnforced.Since} and later require `service:write` to read a cached "
                + "mesh certificate, and the right to write a check's node or service to update it in the catalog.",
            "Check the tokens of applications that fetch mesh certificates or register checks in the catalog."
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
            Feature.SrvNamesServiceAddress,
            Severity.Info,
            a => AgentDefinitions.FromAgent(a).Services.Any(s => s.Text("address") == a.AdvertisedAddress),
            $"Consul {Feature.SrvNamesServiceAddress.Since} and later answer SRV queries with a name such as "
                + "`0a000001.addr.dc1.consul` instead of the node's name, if the service has an `address`.",
            "If programs need the node's name, remove `address` from services that have the address of their node."
        ),
        new(
            Feature.LogFileKeepsName,
            Severity.Info,
            a => DefinitionKeys.IsSet(a.Config, "log_file"),
            "The new release adds a timestamp only to the names of rotated log files, and not to the current one.",
            "Let programs that collect the logs read the file without a timestamp too, such as `consul.log`."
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
            a => a.Ports.Grpc.IsOpen,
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
        new(
            Feature.VirtualIpsFollowBindAddress,
            Severity.Warning,
            a => a.IsServer && a.Mesh.IsOn && RaftReplay.BindsToIPv6(a),
            $"With Consul {Feature.VirtualIpsFollowBindAddress.Since} and later, servers that bind to IPv6 change "
                + "each virtual IP, such as from 240.0.0.1 to 2000::ffff:0:1. Sidecars keep their old one.",
            "If transparent proxies use virtual IPs, set `bind_addr` of the servers to an IPv4 address."
        ),
        new(
            Feature.KeyNamesValidated,
            Severity.Info,
            a => a.IsServer && a.Config.Flag("disable_kv_key_validation") is not true,
            $"Consul {Feature.KeyNamesValidated.Since} refuses some key names.",
            "If `consul kv get -keys -separator=` lists keys with `%20`, `/../` or a space at an end, rename them, or "
                + "set `disable_kv_key_validation`."
        ),
    ];

    /// <summary>Whether the cluster needs the preparation, even if no single agent shows it.</summary>
    public Func<Topology, bool> AffectsCluster { get; init; } = _ => false;

    /// <summary>Whether the older release can't run with the preparation.</summary>
    public bool IsPartOfUpgrade { get; init; }

    public bool IsNeeded(UpgradeHop hop, Datacenter old, Topology topology) =>
        hop.Crosses(Release.Since) && (old.Agents.Any(Affects) || AffectsCluster(topology));

    /// <summary>The preparations for a hop, each after its cause, and the keys that it renames or removes.</summary>
    /// <param name="old">The datacenter before the first hop.</param>
    public static IEnumerable<string> For(
        UpgradeHop hop,
        Datacenter old,
        Topology topology,
        ImmutableArray<AgentKey> keys
    ) =>
        All.Where(note => note.IsNeeded(hop, old, topology))
            .Select(note => $"{note.Consequence} {note.Help}")
            .Concat(ForKeys(hop, keys));

    /// <summary>Sentences about the keys that a hop renames or removes.</summary>
    public static IEnumerable<string> ForKeys(UpgradeHop hop, ImmutableArray<AgentKey> keys)
    {
        var removed = keys.Where(k => k.Removed is { } release && hop.Crosses(release)).ToList();
        var withoutReplacement = removed.FindAll(k => k.ReplacementFor(hop.To) is null);
        if (withoutReplacement.Count > 0)
            yield return $"Remove {string.Join(", ", withoutReplacement.Select(k => $"`{k.Path}`"))}.";

        var deprecated = keys.Where(k => k.WarnsSince is { } since && hop.Crosses(since) && k.Removed is null);
        var renamed =
            from key in removed.Concat(deprecated)
            let newPath = key.ReplacementFor(hop.To)?.Key
            where newPath is not null
            select (Old: key.Path, New: newPath);
        var byBlock = renamed.ToLookup(k => FindNewBlock(k.Old, k.New));
        foreach (var block in byBlock.Where(b => b.Key is not null))
            yield return $"Move {string.Join(", ", block.Select(k => $"`{k.Old}`"))} into `{block.Key}`.";
        if (byBlock[null].Any())
            yield return $"Replace {string.Join(", ", byBlock[null].Select(k => $"`{k.Old}` with `{k.New}`"))}.";
    }

    /// <summary>The block into which a key moves with its name. Null if it gets another name.</summary>
    private static string? FindNewBlock(string oldPath, string newPath) =>
        newPath.EndsWith("." + oldPath, StringComparison.Ordinal) ? newPath[..^(oldPath.Length + 1)] : null;

    /// <summary>The keys that the inventory uses in a datacenter, each once.</summary>
    public static ImmutableArray<AgentKey> KeysOf(Datacenter datacenter)
    {
        var keys = new SortedDictionary<string, AgentKey>(StringComparer.Ordinal);
        AgentKeyWalk.WalkDeclared(datacenter.Agents, (in visit) =>
        {
            if (visit.Key is { } key)
                keys.TryAdd(key.Path, key);
            return true;
        });
        return [.. keys.Values];
    }

    /// <summary>The lint rule proxy-needs-mesh-write checks the tokens that ConsulGen creates.</summary>
    private static bool HasTokensOfOthers(Agent agent) =>
        !(agent.IssuesTokens ?? agent.IsManaged) || !agent.Acl.HasToken;

    private static bool HasEnvoyJson(Agent agent) =>
        IssueConditions.ServicesOf(agent).SelectMany(DefinitionKeys.ListEnvoyJson).Any();

    private static bool HasLambdaInMeta(EntryFields defaults) =>
        defaults.In("meta").Map["serverless.consul.hashicorp.com/v1alpha1/lambda/enabled"] is not null;

    private static bool HasPlainListenerDespiteTls(EntryFields gateway) =>
        gateway.In("tls").Has("enabled") && gateway.Items("listeners").Any(l => l.In("tls").Map.IsEmpty);

    private static bool HasOverrideWithoutPeer(Topology topology)
    {
        var inPeers = topology
            .DistinctAgents.SelectMany(IssueConditions.UpstreamsOf)
            .Where(u => DefinitionKeys.IsSet(u, "destination_peer"))
            .Select(u => u.Text("destination_name"))
            .ToHashSet();
        return IssueConditions.HasEntry(topology, "service-defaults", e =>
        {
            var overrides = e.In("upstream_config").Items("overrides").ToList();
            return !overrides.Exists(IssueConditions.IsPeer) && overrides.Exists(o => inPeers.Contains(o.Text("name")));
        });
    }

    private static bool HasXdsVersionTwo(Value value) =>
        value.Texts().Any(text =>
            text.Contains("type.googleapis.com/envoy.", StringComparison.Ordinal)
            && text.Contains(".v2.", StringComparison.Ordinal)
        );
}
