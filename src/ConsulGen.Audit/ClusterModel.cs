using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Audit;

/// <summary>An observed cluster as topologies, which lint rules, known bugs and upgrade notes can check.</summary>
internal sealed class ClusterModel(ObservedCluster cluster)
{
    /// <summary>The name of the only host in <see cref="CreateAlone"/>.</summary>
    public const string LoneName = "THE-AGENT";

    private const string LogRetention = "log_rotate_max_files";

    /// <summary>All values share one position, so that messages refer to none.</summary>
    private static readonly SourceSpan Span = new(new SourceText("cluster", " "), 1, 1, 1);

    private readonly Dictionary<ObservedAgent, Topology> _alone = new(ReferenceEqualityComparer.Instance);

    public ObservedCluster Cluster { get; } = cluster;

    /// <summary>All servers and the agents that answered, and one more client for each version.</summary>
    public IReadOnlyList<ModelHost> Hosts => field ??= [.. Cluster.Datacenters.SelectMany(ListHosts)];

    /// <summary>The topology of <see cref="Hosts"/>, with the configuration entries.</summary>
    public Topology Whole => field ??= Create(Hosts, Cluster.ConfigEntries.Value);

    /// <summary>The hosts of a datacenter in <see cref="Whole"/>.</summary>
    public IEnumerable<ModelAgent> ListAgents(ObservedDatacenter observed) =>
        from host in Hosts
        where ReferenceEquals(host.Datacenter, observed)
        from datacenter in Whole.Datacenters
        where datacenter.Name == ToHostName(observed.Name)
        from agent in datacenter.Agents
        where agent.Name == ToHostName(host.Name) && agent.IsServer == host.IsServer
        select new ModelAgent(host, agent, datacenter);

    /// <summary>A topology with only this agent, so that all findings are about it.</summary>
    public Topology CreateAlone(ObservedAgent agent, ObservedDatacenter datacenter)
    {
        if (_alone.TryGetValue(agent, out var known))
            return known;
        var version = ConsulVersion.Parse(agent.Settings.Value!.Version) ?? ConsulVersion.Newest;
        return _alone[agent] = Create([
            new ModelHost(LoneName, datacenter, agent.IsServer, version, agent.Settings.Value),
        ]);
    }

    public static Topology Create(IEnumerable<ModelHost> hosts, IEnumerable<JsonObject>? entries = null)
    {
        var datacenters = new JsonObject();
        foreach (var (index, host) in hosts.Index())
            Set(
                datacenters,
                [
                    ToHostName(host.Datacenter.Name),
                    host.IsServer ? "servers" : "clients",
                    "hosts",
                    ToHostName(host.Name),
                ],
                new JsonObject
                {
                    // Hosts without a known address get one that no other host has (RFC 2544).
                    ["address"] = host.Settings?["advertise_addr"] ?? $"198.18.{index / 256 % 256}.{index % 256}",
                    ["consul"] = new JsonObject { ["version"] = host.Version.ToString() },
                    ["agent"] = CreateConfig(host),
                }
            );
        var root = new JsonObject
        {
            ["datacenters"] = datacenters,
            ["config_entries"] = new JsonArray([.. (entries ?? []).Select(e => e.DeepClone())]),
        };
        // The findings of reading are dropped, because they are about what the API doesn't show, such as tokens.
        var unused = new FindingBag();
        return TopologyResolver.Resolve(InventoryReader.Read((YamlMapping)ToYaml(root), "cluster", unused), unused);
    }

    private static IEnumerable<ModelHost> ListHosts(ObservedDatacenter datacenter)
    {
        var answered = datacenter.Agents.Where(a => a.Settings.Value is not null).ToList();
        var edition = answered.Select(a => ConsulVersion.Parse(a.Settings.Value!.Version)?.Edition).FirstOrDefault();
        var members = datacenter.Members.Value?.Where(m => m.IsAlive).Select(m => (m.Name, m.IsServer, m.Version))
            ?? datacenter.Autopilot.Value?.Servers.Select(s => (s.Name, true, ConsulVersion.Parse(s.Version)))
            ?? [];
        foreach (var agent in answered)
            if (ConsulVersion.Parse(agent.Settings.Value!.Version) is { } version)
                yield return new ModelHost(agent.Name, datacenter, agent.IsServer, version, agent.Settings.Value);
        var others = members.Where(m => m.Version is not null && !answered.Exists(a => a.Name == m.Name));
        // Each remaining server is a group of its own. The remaining clients form one group for each version.
        foreach (var alike in others.GroupBy(m => (m.Version, Server: m.IsServer ? m.Name : null)))
            yield return new ModelHost(
                alike.First().Name,
                datacenter,
                alike.Key.Server is not null,
                alike.Key.Version!.Value with { Edition = edition },
                null
            )
            {
                Names = [.. alike.Select(m => m.Name)],
            };
    }

    private static JsonObject CreateConfig(ModelHost host)
    {
        var config = new JsonObject();
        if (host.Settings is not { } settings)
            return config;
        foreach (var (path, text) in settings.Values)
        {
            if (AgentKeys.Instance.Find(path) is not { } key || IsDefault(key, text, host))
                continue;
            Set(config, key.Names.AsSpan(), ToJson(text, key.Type));
            // The observed settings have no `key_file`, so assume that an agent with a certificate has its key.
            if (key.Name == "cert_file")
                Set(config, [.. key.Names[..^1], "key_file"], "hidden");
        }

        // Here, a missing value is Consul's default, and not that of an inventory.
        if (config.ContainsKey("log_file") && AgentKeys.Instance.Find(LogRetention)!.IsKnownTo(host.Version))
            config.TryAdd(LogRetention, 0);
        if (settings.EncryptsGossip)
            config["encrypt"] = "hidden";
        return config;
    }

    /// <summary>
    /// Whether a value is Consul's default. The model leaves such a value out, so that an upgrade that changes the
    /// default affects the agent.
    /// </summary>
    private static bool IsDefault(AgentKey key, string text, ModelHost host)
    {
        // A cluster with peerings keeps this key, because the conditions of known bugs recognize peering by it.
        if (key.Path == "peering.enabled" && host.Datacenter.Peerings.Value is [_, ..])
            return false;
        var standard = DefaultChanges.All.FirstOrDefault(d => d.Key == key.Path)?.In(host.Version) ?? key.Default;
        return standard is null
            ? text == "false" && key.Name.StartsWith("verify_", StringComparison.Ordinal)
            : NormalizedValue.Normalize(key.Path, text) == NormalizedValue.Normalize(key.Path, standard);
    }

    private static void Set(JsonObject map, ReadOnlySpan<string> path, JsonNode value)
    {
        foreach (var name in path[..^1])
        {
            if (map[name] is not JsonObject)
                map[name] = new JsonObject();
            map = map[name]!.AsObject();
        }

        map[path[^1]] = value;
    }

    /// <summary>
    /// Replaces special characters with <c>_</c>, because an inventory would read them as ranges or placeholders.
    /// </summary>
    private static string ToHostName(string name) =>
        string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' ? c : '_'));

    private static YamlNode ToYaml(JsonNode? node) =>
        node switch
        {
            JsonObject map => new YamlMapping(
                Span,
                [.. map.Select(e => new YamlEntry(new YamlScalar(Span, e.Key, plain: false), ToYaml(e.Value)))]
            ),
            JsonArray list => new YamlSequence(Span, [.. list.Select(ToYaml)]),
            JsonValue value when value.TryGetValue(out string? text) => new YamlScalar(
                Span,
                text.Replace("${", "$${", StringComparison.Ordinal),
                plain: false
            ),
            _ => new YamlScalar(Span, node?.ToJsonString() ?? "null", plain: true),
        };

    /// <param name="type">The type in the table of keys. The items of a list are separated by spaces.</param>
    private static JsonNode ToJson(string text, string type)
    {
        if (type.StartsWith("list", StringComparison.Ordinal))
            return new JsonArray([.. text.Split(' ').Select(item => (JsonNode)item)]);
        if (type == "bool")
            return text == "true";
        if (type is "int" or "uint" or "float" && long.TryParse(text, CultureInfo.InvariantCulture, out var number))
            return number;
        return text;
    }
}

/// <param name="Settings">Null if they are unknown. The topology then has Consul's defaults.</param>
internal sealed record ModelHost(
    string Name,
    ObservedDatacenter Datacenter,
    bool IsServer,
    ConsulVersion Version,
    AgentSettings? Settings
)
{
    /// <summary>All agents that it stands for.</summary>
    public ImmutableArray<string> Names { get; init; } = [Name];
}

/// <summary>A host, and what it became in a topology.</summary>
internal sealed record ModelAgent(ModelHost Host, Agent Agent, Datacenter Datacenter);
