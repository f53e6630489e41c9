using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// What a running agent needs when a key changes. <see cref="RestartSettings"/> says what a reload applies. This class
/// adds the keys that a running cluster ignores, and those that need more than a restart. All other keys need a
/// restart.
/// </summary>
public static class KeyEffects
{
    /// <summary>By key or by a parent of it.</summary>
    private static readonly (string Path, ChangeClass Server, ChangeClass Client, string Note)[] Table =
    [
        .. ListMarkedKeys(),
        NoEffect("address", "only Consul's own address keys matter"),
        NoEffect("wan_address", "only Consul's own address keys matter"),
        ("certificate", ChangeClass.Reload, ChangeClass.Reload, "the names in the host's certificate"),
        NoEffect("consul.commands", "only a deployment runs them"),
        NoEffect("consul.config_format", "the same settings in another format"),
        NoEffect("consul.install", "only a deployment uses it"),
        NoEffect("consul.sha256", "only a deployment uses it"),
        (
            "consul.service_manager",
            ChangeClass.Procedure,
            ChangeClass.Restart,
            "the old service manager stops the agent first"
        ),
        ("consul.unit", ChangeClass.Procedure, ChangeClass.Restart, "the old unit stops first"),
        ("consul.version", ChangeClass.Procedure, ChangeClass.Restart, "servers first, one at a time"),
    ];

    private static readonly ImmutableArray<string> OlderTlsKeys =
    [
        "ca_file",
        "ca_path",
        "cert_file",
        "key_file",
        "tls_cipher_suites",
        "tls_min_version",
        "tls_prefer_server_cipher_suites",
        "verify_incoming",
        "verify_incoming_https",
        "verify_incoming_rpc",
        "verify_outgoing",
        "verify_server_hostname",
    ];

    /// <summary>
    /// Decides what a running agent needs to apply the change of one key. Unknown keys need a restart.
    /// </summary>
    public static KeyChange Classify(string path, Value? old, Value? next, Agent before, Agent after)
    {
        var found = ClassifyInventoryKey(path, next, after)
            ?? FindEquivalence(path, old, next, before, after)
            ?? FindSpecialCase(path, isReplaced: old is not null && next is not null, before, after)
            ?? ClassifyByDefault(path, before, after);
        var port = path switch
        {
            "retry_join" => "serf_lan",
            "retry_join_wan" => "serf_wan",
            _ => PortName.At(path)?.Name,
        };
        return new KeyChange(path, old, next, found.Class)
        {
            Note = found.Note,
            KeepsValue = found.KeepsValue,
            Ports = port is null ? default : (before.Ports[port], after.Ports[port]),
        };
    }

    /// <summary>The rows from <c>agent-keys.json</c> and from the inventory's schema.</summary>
    private static IEnumerable<(string, ChangeClass, ChangeClass, string)> ListMarkedKeys()
    {
        foreach (var key in AgentKeys.Instance.All)
            if (key.Change is var (server, client, note))
                yield return (key.Path, Enum.Parse<ChangeClass>(server), Enum.Parse<ChangeClass>(client), note);
            else if (key.IsOnlyForStarting)
                yield return NoEffect(key.Path, "read at the next start");
        foreach (var key in LevelKey.All)
            if (key.NoRestartReason is { } reason)
                yield return NoEffect(key.Name, reason);
    }

    private static (string, ChangeClass, ChangeClass, string) NoEffect(string path, string note) =>
        (path, ChangeClass.NoEffect, ChangeClass.NoEffect, note);

    private sealed record Classification(ChangeClass Class, string? Note = null, bool KeepsValue = false);

    /// <summary>For keys that Consul itself doesn't read.</summary>
    private static Classification? ClassifyInventoryKey(string path, Value? next, Agent after) =>
        path switch
        {
            "managed" when after.IsManaged => new(
                ChangeClass.Restart,
                "the deployment replaces the host's files. Preview it with `apply --check --diff`"
            ),
            "managed" => new(ChangeClass.NoEffect, "ConsulGen stops managing the host, and deletes nothing there"),
            "certificates" when after.HasExternalCertificates => new(ChangeClass.NoEffect, "your own tool renews them"),
            "certificates" => new(ChangeClass.Reload, "the deployment replaces the CA, the certificate and its key"),
            "backup.after" when next is not null => new(ChangeClass.NoEffect, "a new command, which runs as root"),
            "backup" when next is null => new(ChangeClass.NoEffect, "backups stop; saved snapshots stay"),
            "dns_forward" when next is null => new(ChangeClass.NoEffect, "the host stops resolving Consul's names"),
            _ when new KeyPath(path).IsBelow("apps") => new(ChangeClass.NoEffect),
            _ when new KeyPath(path).IsBelow("files") => new(ChangeClass.NoEffect, "your own file"),
            _ => null,
        };

    private static Classification? FindEquivalence(string path, Value? old, Value? next, Agent before, Agent after)
    {
        var isDefault = (old, next) switch
        {
            (null, { } added) => EffectiveDefault.IsDefault(path, added, before),
            ({ } removed, null) => EffectiveDefault.IsDefault(path, removed, after),
            _ => false,
        };
        if (isDefault)
            return new(ChangeClass.NoEffect, "no change: this is the default", KeepsValue: true);
        if (NormalizedValue.MeansTheSame(path, old, next))
            return new(ChangeClass.NoEffect, "another spelling of the same value", KeepsValue: true);
        return null;
    }

    /// <summary>For keys whose effect depends on the agent's other settings.</summary>
    /// <param name="isReplaced">Whether both inventories set the key.</param>
    private static Classification? FindSpecialCase(string path, bool isReplaced, Agent before, Agent after)
    {
        switch (path)
        {
            case "bind_addr" when before.AdvertisedAddress == after.AdvertisedAddress:
                return new(ChangeClass.Restart, "each host keeps its advertised address");
            case "encrypt" when isReplaced && before.KeepsKeyring && after.KeepsKeyring:
                return new(ChangeClass.NoEffect, "running agents use their keyring");
            case "ports.serf_wan" when !WanJoins.IsJoined(before) && !WanJoins.IsJoined(after) && after.IsServer:
                return new(ChangeClass.Restart, "no other datacenter connects to it");
            case "config_entries.bootstrap"
                when after.IsServer && !BootstrapEntries(after).IsSubsetOf(BootstrapEntries(before)):
                return new(ChangeClass.Reload, "the leader adds missing entries");
        }

        if (ExplainNoEffect(path, before, after) is { } note)
            return new(ChangeClass.NoEffect, note);
        var startsMesh = after.IsServer && !before.Mesh.IsOn && after.Mesh.IsOn;
        if (startsMesh && path.StartsWith("connect.ca_", StringComparison.Ordinal))
            return new(ChangeClass.Restart, "read when the service mesh starts");
        return null;
    }

    private static Classification ClassifyByDefault(string path, Agent before, Agent after)
    {
        if (Known(path) is var (server, client, note))
            return new(before.IsServer || after.IsServer ? server : client, DescribeChange(path, before, after, note));
        var key = new KeyPath(path);
        if (key.IsBelow("services"))
            return new(ChangeClass.Reload);
        if (key.Root is "consul" or "environment" or "supervisor" or "systemd")
            return new(ChangeClass.Restart);
        if (before.IsServer == after.IsServer && FindNearestKey(path)?.AppliesToRole(after.IsServer) is false)
            return new(ChangeClass.NoEffect, $"only {(after.IsServer ? "clients" : "servers")} use it");
        if (IsTls(path) && before.Tls.IsOn != after.Tls.IsOn)
            return new(ChangeClass.Procedure, $"turning TLS {(after.Tls.IsOn ? "on" : "off")} needs a restart");
        if (IsTls(path) && after.Tls.NeedsRestartForPhase && before.Tls.RpcPhase != after.Tls.RpcPhase)
            return new(ChangeClass.Restart, $"Consul {after.Version} reports the new value only after a restart");
        if (before.Tls.NeedsRestartForGrpc(path))
            return new(
                ChangeClass.Restart,
                $"before Consul {Feature.GrpcCertificateReloaded.Since}, a reload doesn't change the certificate "
                    + "of the gRPC port"
            );
        if (AgentKeys.Instance.Find(path) is { IsPartlyReloadable: true })
            return new(ChangeClass.Restart, "a reload can't apply every value");
        var isReloaded = key.ListWithParents().Any(parent => RestartSettings.NeedsNoRestart(before, parent));
        return new(isReloaded ? ChangeClass.Reload : ChangeClass.Restart);
    }

    /// <summary>What this change of the key does. Null if its values say enough.</summary>
    /// <param name="usual">The table's note, which fits any change of the key.</param>
    private static string? DescribeChange(string path, Agent before, Agent after, string usual) =>
        path switch
        {
            "acl.enabled" when before.Acl.IsOn != after.Acl.IsOn => $"turns ACLs {(after.Acl.IsOn ? "on" : "off")}",
            "acl.default_policy" or "acl_default_policy" =>
                $"requests without a rule will be {(after.Acl.DeniesByDefault ? "denied" : "allowed")}",
            "advertise_addr" or "bind_addr" => HostIdentity.FromHost(before).MovesTo(HostIdentity.FromHost(after))
                ? "the agent moves to the new address"
                : "the agent must keep its address",
            "consul.version" => null,
            "datacenter" => "the agent starts again without its data",
            "server" => after.IsServer ? "becomes a server" : "becomes a client" + DescribeClosedPort(before, after),
            _ => usual,
        };

    /// <summary>
    /// Says that a server that becomes a client closes <c>grpc_tls</c>, which only servers open by default. Empty if
    /// that port doesn't close.
    /// </summary>
    private static string DescribeClosedPort(Agent before, Agent after)
    {
        var closes = before.Ports.GrpcTls.IsOpen && after.Ports.GrpcTls.IsOff;
        var existed = PortName.Find("grpc_tls")?.ExistsIn(before.Version) is true;
        return closes && existed ? $", which closes the grpc_tls port {before.Ports.GrpcTls.Number}" : "";
    }

    /// <summary>What servers and clients need for any change of the key. Null if the table of keys is enough.</summary>
    public static (ChangeClass Server, ChangeClass Client, string Note)? Known(string path)
    {
        var key = new KeyPath(path);
        foreach (var row in Table)
            if (key.IsAtOrBelow(row.Path))
                return (row.Server, row.Client, row.Note);
        return null;
    }

    /// <summary>
    /// Lists the kind and name of each bootstrap entry. The leader creates an entry only if none exists with that kind
    /// and name.
    /// </summary>
    private static HashSet<(string? Kind, string? Name)> BootstrapEntries(Agent agent) =>
        agent.BootstrapEntries is { } list
            ? [.. list.Items.OfType<MapValue>().Select(e => (e.Text("kind"), e.Text("name")))]
            : [];

    /// <summary>A note for the plan if another key or a default keeps the effective value; else null.</summary>
    private static string? ExplainNoEffect(string path, Agent before, Agent after)
    {
        switch (path)
        {
            case "acl.enabled" or "acl_datacenter" or "primary_datacenter":
                var old = before.Acl;
                var next = after.Acl;
                var togglesAcls = old.IsOn != next.IsOn && path != "primary_datacenter";
                if (old.Primary != next.Primary || togglesAcls)
                    return null;
                return path == "acl.enabled"
                    ? $"ACLs stay {(next.IsOn ? "on" : "off")}"
                    : $"the primary datacenter stays {next.Primary}";
            case "acl.default_policy" or "acl_default_policy" when KeepsDefaultAccess(before, after):
                return $"requests without a rule are still {(after.Acl.DeniesByDefault ? "denied" : "allowed")}";
            case "advertise_addr" when before.AdvertisedAddress == after.AdvertisedAddress:
                return "each host keeps its advertised address";
            case "connect.enabled" when before.Mesh.IsOn == after.Mesh.IsOn:
                return $"the service mesh stays {(after.Mesh.IsOn ? "on" : "off")}";
            case "domain" or "alt_domain" when DnsService.DomainsOf(before).SequenceEqual(DnsService.DomainsOf(after)):
                return $"the DNS domain stays {DnsService.DomainOf(after)}";
            case "node_id" when before.NodeId is null:
                return "the agent must already have this ID";
            case "node_id" when after.NodeId is null && before.DataDirectory is not null:
                return "the agent keeps its ID in a file";
            case "raft_logstore.backend" when RaftStore.UsedBy(before) == RaftStore.AfterChange(before, after):
                return $"the Raft log stays in {(RaftStore.UsedBy(before) == "wal" ? "the WAL" : "BoltDB")}";
            case "acl.enable_token_replication" when before.Acl.ReplicatesTokens == after.Acl.ReplicatesTokens:
                return $"tokens are still {(after.Acl.ReplicatesTokens ? "replicated" : "not replicated")}";
            case "tls.grpc.verify_incoming" when VerifiesGrpc(before) == VerifiesGrpc(after):
                return "gRPC still has the same certificate check";
            default:
                if (PortName.At(path) is not { Name: var port } || before.Ports[port] != after.Ports[port])
                    return null;
                return after.Ports[port].IsOpen ? "the same port" : "the agent doesn't open this port";
        }
    }

    private static bool KeepsDefaultAccess(Agent before, Agent after)
    {
        if (before.Acl.DeniesByDefault != after.Acl.DeniesByDefault)
            return false;
        return before.Mesh.AllowsCallsByDefault == after.Mesh.AllowsCallsByDefault || !after.Mesh.HasServices;
    }

    private static bool VerifiesGrpc(Agent agent) => agent.Tls.VerifyIncoming(TlsSettings.Grpc) is not null;

    public static string Describe(ChangeClass change) =>
        change switch
        {
            ChangeClass.NoEffect => "no restart",
            ChangeClass.Reload => "reload",
            ChangeClass.NotInPlace => "leave and rejoin",
            _ => "restart",
        };

    public static bool IsTls(string path) =>
        OlderTlsKeys.Contains(path) || new KeyPath(path).IsBelow("tls") || new KeyPath(path).IsBelow("auto_encrypt");

    /// <summary>The key at a path, or its nearest parent in the table.</summary>
    private static AgentKey? FindNearestKey(string path)
    {
        foreach (var parent in new KeyPath(path).ListWithParents())
            if (AgentKeys.Instance.Find(parent) is { } key)
                return key;
        return null;
    }
}
