namespace ConsulGen.Core;

/// <summary>
/// <c>deploy/cluster.json</c>: what the playbook must know about all hosts. <c>consulgen_deploy/bundle.py</c> reads it,
/// and explains the keys. Each host has one line, so a new host is one new line.
/// </summary>
internal static class ClusterDescription
{
    public static string Write(Topology topology)
    {
        var releases = topology.Managed.Agents.Select(a => a.Version).Distinct().Order();
        var order = PrimaryDatacenter.First(topology.Managed).Where(d => d.Hosts.Any()).Select(d => d.Name).ToList();
        return JsonLines.Write(
            ("name", JsonLines.Format(topology.Name)),
            ("accepted_risks", JsonLines.Format(topology.AcceptedRisks.Select(Describe))),
            ("releases", JsonLines.Format(releases.Select(r => (r.ToString(), (JsonNode?)Describe(r))))),
            (
                "clusters",
                JsonLines.Format(
                    from cluster in topology.RequiredSecrets.Clusters
                    let datacenters = order.FindAll(name => cluster.Datacenters.Any(d => d.Name == name))
                    where datacenters.Count > 0
                    select Describe(cluster, datacenters, topology)
                )
            ),
            ("hosts", JsonLines.Format(PrimaryDatacenter.First(topology).SelectMany(d => d.Hosts).Select(Describe)))
        );
    }

    /// <summary>As the playbook's <c>Secrets.resolve</c> takes it.</summary>
    public static JsonObject? Describe(SecretLocation? location) =>
        location is null ? null : JsonLines.Map(("secret", location.Reference), ("value", location.Literal));

    private static JsonObject Describe(ConsulVersion release) =>
        JsonLines.Map(("upgrades_from", UpgradePath.OldestSource(release).ToString()));

    private static JsonObject Describe(RiskAcceptance risk) =>
        JsonLines.Map(("name", risk.Accept), ("until", risk.Until));

    private static JsonObject Describe(ClusterSecrets cluster, List<string> datacenters, Topology topology) =>
        JsonLines.Map(
            ("name", cluster.Acl?.Primary ?? datacenters[0]),
            ("secrets", cluster.Directory),
            ("needs_secrets", !cluster.IsEmpty),
            ("datacenters", JsonLines.List(datacenters.Select(name => (JsonNode)name))),
            ("federated", datacenters.Count > 1 && WanPool.Find(topology).Any(pool => Connects(pool, datacenters))),
            ("gossip_key", Describe(cluster.GossipKey)),
            ("management_token", Describe(cluster.ManagementToken ?? FindLegacyToken(cluster, topology))),
            (
                "prometheus",
                JsonLines.Map(cluster.Prometheus.Select(copy => (copy.Path!, (JsonNode?)copy.Reference)))
            )
        );

    private static bool Connects(WanPool pool, List<string> datacenters) =>
        pool.IsCertain && datacenters.TrueForAll(name => pool.Members.Any(d => d.Name == name));

    /// <summary>Releases for which we create no ACL objects still need a token for their API.</summary>
    private static SecretLocation? FindLegacyToken(ClusterSecrets cluster, Topology topology) =>
        cluster.Datacenters.SelectMany(d => d.Servers).FirstOrDefault(s => s.Acl.FirstToken is not null) switch
        {
            { Acl.FirstToken: ScalarValue token } => new SecretLocation(null, token.Text),
            { Acl.FirstToken: SecretValue token } server => topology.RequiredSecrets.Locate(server, token),
            _ => null,
        };

    private static JsonObject Describe(Host host)
    {
        var agent = host as Agent;
        var server = agent is { IsServer: true } ? agent : null;
        var services = agent?.Services.Where(s => Tenancy.IsDefault(s.Definition)).Select(s => s.Name).Distinct();
        var isListed = agent is null || (Tenancy.PartitionOf(agent) is null && agent.Config["segment"] is null);
        return JsonLines.Map(
            ("datacenter", host.Datacenter),
            ("name", host.Name),
            ("role", agent?.Role.Name ?? "load_balancer"),
            ("address", host.Address),
            ("machine", host.MachineId.ToString()),
            ("node", agent?.NodeName),
            ("version", agent?.Version.ToString()),
            ("ansible_name", host.AnsibleName),
            ("managed", host.IsManaged ? null : false),
            ("listed", isListed ? null : false),
            ("wan_address", server?.WanAddress),
            ("gossip_port", server?.Ports.SerfLan.Number),
            ("raft", server is null ? null : Peer.AddressOf(server)),
            ("votes", server is null || Voters.AlwaysVotes(server) ? null : false),
            ("security", server is null ? null : DescribePhases(server)),
            ("groups", agent?.Apps is [_, ..] apps ? JsonLines.List(apps.SelectMany(a => a.Groups)) : null),
            ("services", isListed && services?.Any() is true ? JsonLines.List(services.Select(s => (JsonNode)s)) : null)
        );
    }

    /// <summary>The playbook compares these with a running server's, and refuses to skip a phase.</summary>
    private static JsonObject DescribePhases(Agent server) =>
        JsonLines.Map(
            ("gossip", server.Gossip.Step ?? 2),
            (
                "tls",
                server.Tls.VerifyIncoming(TlsSettings.Rpc) is not null ? 3
                : server.Tls.VerifyOutgoing(TlsSettings.Rpc) is not null ? 2
                : server.Tls.HasCertificate(TlsSettings.Rpc) ? 1
                : 0
            ),
            ("acl", server.Acl.DeniesByDefault ? 2 : server.Acl.IsOn ? 1 : 0)
        );
}

/// <summary>JSON in which each item of a list or map below the root has one line.</summary>
internal static class JsonLines
{
    /// <summary>Leaves out null values.</summary>
    public static JsonObject Map(params IEnumerable<(string Key, JsonNode? Value)> entries) =>
        new(entries.Where(e => e.Value is not null).Select(e => KeyValuePair.Create(e.Key, e.Value)));

    public static JsonArray List(IEnumerable<JsonNode> items) => new([.. items]);

    public static JsonArray List(IEnumerable<string> items) => List(items.Select(item => (JsonNode)item));

    /// <param name="root">The values are from one of the methods named <c>Format</c>.</param>
    public static string Write(params IEnumerable<(string Key, string Json)> root) =>
        $"{{\n{string.Join(",\n", root.Select(entry => $"  \"{entry.Key}\": {entry.Json}"))}\n}}\n";

    public static string Format(string text) => ((JsonNode)text).ToJsonString();

    /// <summary>A list. Only one item at a time is in memory as a node.</summary>
    public static string Format(IEnumerable<JsonNode> items) => Block('[', items.Select(i => i.ToJsonString()), ']');

    /// <summary>A map, without null values.</summary>
    public static string Format(IEnumerable<(string Key, JsonNode? Value)> entries) =>
        Block('{', entries.Where(e => e.Value is not null).Select(e => Pair(e.Key, e.Value!)), '}');

    private static string Pair(string key, JsonNode value) => $"{Format(key)}: {value.ToJsonString()}";

    private static string Block(char start, IEnumerable<string> lines, char end) =>
        string.Join(",\n    ", lines) is [_, ..] text ? $"{start}\n    {text}\n  {end}" : $"{start}{end}";
}
