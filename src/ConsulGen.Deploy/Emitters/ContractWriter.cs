using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>
/// <c>deploy/contract.json</c>: what the generator decides for the engine. <c>consulgen_deploy/contract.py</c> reads
/// it, and explains the keys. Each host has one line, so a new host is one new line.
/// </summary>
internal static class ContractWriter
{
    public static string Write(Topology topology)
    {
        var versions = topology.Managed.Agents.Select(a => a.Version).Distinct().Order();

        // With `deploy.api`, the engine also reaches datacenters in which it manages no host.
        var hasApi = topology.Deploy.Api is not null;
        var reached = hasApi ? topology : topology.Managed;
        var used = PrimaryDatacenter.First(reached).Where(d => hasApi || d.Hosts.Any());
        var order = used.Select(d => d.Name).ToList();
        return JsonLines.Write(
            ("name", JsonLines.Format(topology.Name)),
            ("id", JsonLines.Format(topology.Identity.Id)),
            ("imported_from", JsonLines.Format(topology.Identity.ImportedFrom.Select(id => (JsonNode)id))),
            ("imported", topology.IsImported ? "true" : "false"),
            ("external_hosts", topology.Deploy.HasExternalHosts ? "true" : "false"),
            ("accepted_risks", JsonLines.Format(topology.AcceptedRisks.Select(Describe))),
            ("versions", JsonLines.Format(versions.Select(v => (v.ToString(), (JsonNode?)Describe(v))))),
            ("first_versions", JsonLines.Format(EngineFeatures.ListFirstVersions())),
            (
                "autopilot",
                JsonLines.Format(topology.Managed.Datacenters.Select(d => (d.Name, (JsonNode?)DescribeAutopilot(d))))
            ),
            (
                "clusters",
                JsonLines.Format(
                    from cluster in topology.RequiredSecrets.Clusters
                    let datacenters = order.FindAll(name => cluster.Datacenters.Any(d => d.Name == name))
                    where datacenters.Count > 0
                    select Describe(cluster, datacenters, topology)
                )
            ),
            ("ui", JsonLines.Format(WebUi.ListUrls(topology).Select(url => (JsonNode)url))),
            ("prometheus_discovery", PrometheusEmitter.UsesDiscovery(topology) ? "true" : "false"),
            ("pools", JsonLines.Format(topology.Pools.Select(pool => DescribePool(pool, topology)))),
            ("hosts", JsonLines.Format(PrimaryDatacenter.First(topology).SelectMany(d => DescribeHosts(d, topology))))
        );
    }

    private static JsonObject? Describe(SecretLocation? location) => location?.ToJson();

    private static JsonObject Describe(ConsulVersion version) =>
        JsonLines.Map(("upgrades_from", UpgradePath.OldestSource(version).ToString()));

    private static JsonObject Describe(RiskAcceptance risk) =>
        JsonLines.Map(
            ("name", risk.Accept),
            ("hosts", risk.Hosts.IsEmpty ? null : JsonLines.List(risk.Hosts)),
            ("until", risk.Until)
        );

    private static JsonObject Describe(ClusterSecrets cluster, List<string> datacenters, Topology topology)
    {
        var token = cluster.ManagementToken ?? FindLegacyToken(cluster, topology);
        var hasApi = topology.Deploy.Api is not null;

        // A guest joins a cluster whose management token belongs to another team.
        var isGuest = token is null && !cluster.HasManagedServers && (hasApi || cluster.Agents.Any(a => a.Acl.IsOn));
        return JsonLines.Map(
            ("name", cluster.Acl?.Primary ?? datacenters[0]),
            ("secrets", cluster.Directory),
            ("needs_secrets", !cluster.IsEmpty),
            ("datacenters", JsonLines.List(datacenters.Select(name => (JsonNode)name))),
            ("federated", datacenters.Count > 1 && WanPool.Find(topology).Any(pool => Connects(pool, datacenters))),
            ("primaries", DescribePrimaries(cluster, datacenters)),
            // A guest without `deploy.api` has only the tokens of clients, which can't change the keyring.
            ("gossip_key", isGuest && !hasApi ? null : Describe(cluster.GossipKey)),
            ("management_token", Describe(token)),
            ("is_guest", isGuest ? true : null),
            ("mesh_ca_secrets", DescribeMeshCaSecrets(cluster, datacenters[0], topology))
        );
    }

    /// <summary>The primary datacenter of each secondary one. Null if there is no secondary.</summary>
    private static JsonObject? DescribePrimaries(ClusterSecrets cluster, List<string> datacenters)
    {
        var primaries =
            from datacenter in cluster.Datacenters
            from server in datacenter.Servers.Take(1)
            where datacenters.Contains(datacenter.Name) && !server.Acl.IsInPrimary
            select (datacenter.Name, (JsonNode?)server.Acl.Primary);
        return JsonLines.Map(primaries) is { Count: > 0 } map ? map : null;
    }

    /// <summary>An agent's API hides these values, so the engine compares the secrets with what Raft has.</summary>
    private static JsonObject? DescribeMeshCaSecrets(ClusterSecrets cluster, string primary, Topology topology)
    {
        var secrets =
            from server in cluster.Datacenters.First(d => d.Name == primary).Servers.Where(s => s.IsManaged).Take(1)
            from entry in server.Config.Map("connect").Map("ca_config").Entries
            where entry.Value is SecretValue
            select (entry.Key, (JsonNode?)Describe(topology.RequiredSecrets.Locate(server, (SecretValue)entry.Value)));
        return JsonLines.Map(secrets) is { Count: > 0 } map ? map : null;
    }

    private static bool Connects(WanPool pool, List<string> datacenters) =>
        pool.IsCertain && datacenters.TrueForAll(name => pool.Members.Any(d => d.Name == name));

    /// <summary>
    /// Finds the management token in the servers' settings. The engine needs it for the API of old versions, for which
    /// ConsulGen creates no ACL objects.
    /// </summary>
    private static SecretLocation? FindLegacyToken(ClusterSecrets cluster, Topology topology) =>
        cluster.Datacenters.SelectMany(d => d.Servers).FirstOrDefault(s => s.Acl.FirstToken is not null) switch
        {
            { Acl.FirstToken: ScalarValue token } => new SecretLocation(null, token.Text),
            { Acl.FirstToken: SecretValue token } server => topology.RequiredSecrets.Locate(server, token),
            _ => null,
        };

    /// <summary>Consul reads <c>autopilot</c> only at its first start, so the engine writes these keys too.</summary>
    private static JsonObject? DescribeAutopilot(Datacenter datacenter)
    {
        var settings = datacenter
            .Servers.SelectMany(s => s.Config.Map("autopilot").Entries)
            .DistinctBy(e => e.Key)
            .OrderBy(e => e.Key, StringComparer.Ordinal)
            .Select(e => (e.Key, (JsonNode?)((e.Value as ScalarValue)?.Text ?? "")));
        return JsonLines.Map(settings) is { Count: > 0 } map ? map : null;
    }

    private static JsonObject DescribePool(Agent pool, Topology topology)
    {
        var secrets = new PoolSecrets(pool, topology);
        return JsonLines.Map(
            ("datacenter", pool.Datacenter),
            ("name", pool.Name),
            ("version", pool.Version.ToString()),
            ("prefix", pool.Pool!.Prefix),
            ("size", pool.IsServer ? pool.Size : null),
            ("optional", pool.IsOptional ? true : null),
            ("backup_max_age", pool.ActiveBackup?.MaxAgeSeconds),
            ("files", new PoolImage(new(pool, topology), topology).Hash),
            ("secrets", JsonLines.List(secrets.Versioned.Select(reference => reference.Text))),
            ("management_token", secrets.ManagementToken is { } token ? JsonLines.Map(("secret", token.Text)) : null)
        );
    }

    private static IEnumerable<JsonObject> DescribeHosts(Datacenter datacenter, Topology topology)
    {
        var batches = RestartBatches.Assign(datacenter);
        foreach (var host in datacenter.Hosts.Where(h => h.Pool is null))
            yield return Describe(host, datacenter, batches, topology);
    }

    private static JsonObject Describe(
        Host host,
        Datacenter datacenter,
        Dictionary<string, int> batches,
        Topology topology
    )
    {
        var agent = host as Agent;
        var identity = HostIdentity.FromHost(host);
        var server = agent is { IsServer: true } ? agent : null;
        var services = agent?.ListedServiceNames;
        var advertises = agent is null ? null : AdvertisedAddress.SettingOf(agent)?.Text ?? "detected";
        var skipsEntries = server is not null && RaftReplay.CanSkipEntries(server);

        // Servers don't list the members of other partitions or network segments.
        var isListed = agent is null || (Tenancy.PartitionOf(agent) is null && agent.Config["segment"] is null);
        return JsonLines.Map(
            ("datacenter", host.Datacenter),
            ("name", host.Name),
            ("identity", identity.ToString()),
            ("role", identity.Role),
            ("address", host.Address),
            ("advertises", advertises == host.Address ? null : advertises),
            ("machine", host.MachineId.ToString()),
            ("node", identity.Node),
            ("version", agent?.Version.ToString()),
            ("ansible_name", host.AnsibleName),
            ("managed", host.IsManaged ? null : false),
            ("secrets", host.IsManaged ? null : ListSecrets(host, topology)),
            ("optional", host.IsOptional ? true : null),
            ("listed", isListed ? null : false),
            ("batch", agent is not null && batches.TryGetValue(host.Name, out var batch) ? batch : null),
            ("primary_gateway", agent is not null && MeshGateways.IsPrimaryGateway(agent, datacenter) ? true : null),
            ("wan_address", server?.WanAddress),
            ("raft", identity.RaftAddress),
            ("votes", server is null || Voters.AlwaysVotes(server) ? null : false),
            ("security", server is null ? null : DescribePhases(server)),
            ("protections", agent is { IsManaged: true } ? string.Join(' ', Protections.List(agent)) : null),
            ("rejoin_seconds", server is null ? null : FindRejoinSeconds(server)),
            ("skips_entries", skipsEntries ? true : null),
            ("checks", agent is null || !isListed ? null : DescribeChecks(agent)),
            ("definitions", agent is null || !isListed ? null : ServiceDefinitions.Describe(agent)),
            ("services", isListed && services?.Any() is true ? JsonLines.List(services.Select(s => (JsonNode)s)) : null)
        );
    }

    /// <returns>Null if the host needs none.</returns>
    private static JsonArray? ListSecrets(Host host, Topology topology)
    {
        var references = topology.RequiredSecrets.For(host).Select(copy => copy.Reference.Text).Distinct().ToList();
        return references.Count == 0 ? null : JsonLines.List(references.Select(reference => (JsonNode)reference));
    }

    /// <summary>How long a server can be off before it refuses to start. Null if its version has no limit.</summary>
    private static long? FindRejoinSeconds(Agent server)
    {
        const string Key = "server_rejoin_age_max";
        return AgentKeys.Instance.Find(Key) is { } key && key.IsKnownTo(server.Version)
            ? (long?)GoDuration.Seconds(server.Config.Text(Key) ?? key.Default)
            : null;
    }

    private static JsonObject? DescribeChecks(Agent agent)
    {
        var gates = CheckGate.FromAgent(agent).Select(gate => (gate.Service, (JsonNode?)Describe(gate)));
        return JsonLines.Map(gates) is { Count: > 0 } checks ? checks : null;
    }

    private static JsonObject Describe(CheckGate gate) => JsonLines.Map(("hash", gate.Hash), ("seconds", gate.Seconds));

    /// <summary>The engine compares these with a running server's, and refuses to skip a phase.</summary>
    private static JsonObject DescribePhases(Agent server) =>
        JsonLines.Map(("gossip", server.Gossip.Step ?? 2), ("tls", server.Tls.RpcPhase), ("acl", AclPhase(server)));

    private static int AclPhase(Agent server)
    {
        if (server.Acl.DeniesByDefault)
            return 2;
        return server.Acl.IsOn ? 1 : 0;
    }
}
