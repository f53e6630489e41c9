using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The inventory's <c>prometheus</c> block.</summary>
/// <param name="Cluster">The inventory's name. It has only letters, digits, dots, hyphens and underscores.</param>
public sealed record Monitoring(string Cluster)
{
    /// <summary>The label of each series and alert, whose value is <see cref="Cluster"/>.</summary>
    public const string ClusterLabel = "consul_cluster";

    /// <summary>The <c>job</c> label of all agents.</summary>
    public const string AgentJob = "consul";

    /// <summary>The <c>job</c> label of the node exporters that report backups.</summary>
    public const string BackupJob = "consul-backup";

    /// <summary>The block as the inventory has it, after placeholders are expanded.</summary>
    public MapValue Source { get; init; } = MapValue.Empty;

    public ScrapedAgents ScrapedAgents { get; init; }

    /// <summary>Whether Prometheus scrapes at least the servers.</summary>
    public bool ScrapesAgents => ScrapedAgents != ScrapedAgents.None;

    public bool Alerts { get; init; }

    public AlertTuning AlertTuning { get; init; } = new(MapValue.Empty);

    public SourceSpan AlertsSpan { get; init; }

    public bool Dashboard { get; init; }

    /// <summary>The ACL token's path on the Prometheus machine, with its placeholder. Null without a token.</summary>
    public string? TokenFile { get; init; }

    public SourceSpan TokenFileSpan { get; init; }

    /// <summary>Whether each datacenter has its own CA.</summary>
    public bool HasSeparateClusters { get; init; }

    /// <summary>The CA of agents with HTTPS, on the Prometheus machine. Null if it isn't set.</summary>
    public string? CaFile { get; init; }

    public SourceSpan CaFileSpan { get; init; }

    /// <summary>The client certificate and key for agents that require them, on the Prometheus machine.</summary>
    public (string Certificate, string Key)? Client { get; init; }

    /// <summary>Address and port of the blackbox exporter. Null if services aren't probed.</summary>
    public string? Blackbox { get; init; }

    public string ScrapeInterval { get; init; } = "15s";

    /// <summary>Each is <c>HOST:PORT</c>, or a map in Prometheus's own keys.</summary>
    public ImmutableArray<Value> Alertmanagers { get; init; } = [];

    /// <summary>The items of <c>remote_write</c>, which Prometheus gets as they are.</summary>
    public ImmutableArray<MapValue> RemoteWrite { get; init; } = [];

    /// <summary>The keys of <c>global</c>, which Prometheus gets as they are.</summary>
    public MapValue Global { get; init; } = MapValue.Empty;

    /// <summary>Addresses and networks of the Prometheus machines, for firewalls.</summary>
    public ImmutableArray<string> Addresses { get; init; } = [];

    /// <summary>The jobs for services, in ordinal order of names.</summary>
    public ImmutableArray<ScrapeJob> Jobs { get; init; } = [];

    /// <summary>The default directory of this inventory's token and certificates on the Prometheus machine.</summary>
    public string SecretsDirectory => $"/etc/prometheus/consul-{Cluster}";

    /// <summary>Whether Prometheus scrapes the agent's own metrics.</summary>
    public bool Scrapes(Agent agent) => Scrapes(agent.IsServer);

    internal bool Scrapes(bool isServer) => isServer ? ScrapesAgents : ScrapedAgents == ScrapedAgents.All;

    /// <summary>The address of an agent's port if the only Prometheus runs on the agent's host. Else, null.</summary>
    public string? LocalAddressOf(Agent agent, string port) =>
        Addresses is [var only] && Address.Canonical(only) == agent.Address
            ? Listening.LocalAddressOf(agent, port)
            : null;

    /// <summary>
    /// The agents of a datacenter that Prometheus asks on its own machines. Empty unless each machine has one. They
    /// must also listen at the same local address and port, because all machines get the same configuration.
    /// </summary>
    public ImmutableArray<Agent> FindLocalAgents(Datacenter datacenter)
    {
        var agents = new List<Agent>();
        foreach (var address in Addresses.Select(Address.Canonical).Distinct())
        {
            var agent = datacenter.Agents.FirstOrDefault(a => a.Address == address && FindLocalApi(a) is not null);
            if (agent is null)
                return [];
            agents.Add(agent);
        }

        return agents.DistinctBy(FindLocalApi).Count() == 1 ? [.. agents] : [];
    }

    private static string? FindLocalApi(Agent agent) =>
        MetricsPort.Find(agent) is { } port && Listening.LocalAddressOf(agent, port) is { } address
            ? $"{port}://{Address.WithPort(address, agent.Ports[port])}"
            : null;
}

/// <summary>The mapping below <c>prometheus.alerts</c>.</summary>
public sealed record AlertTuning(MapValue Source)
{
    /// <summary>By the name of an alert: its changes, or whether it is on.</summary>
    public MapValue Rules => Source.Map("rules");

    public bool IsOff(string alert) => Rules.Flag(alert) is false;

    /// <summary>Null if the alert keeps its own <c>for</c>.</summary>
    public string? DurationOf(string alert) => Rules.Map(alert).Text("for");

    /// <summary>The labels that the inventory sets for an alert. Each value is a string.</summary>
    public MapValue LabelsOf(string alert) =>
        Merge.Maps(Source.Map("labels"), Rules.Map(alert).Map("labels"))
            .Select(label => label.Value is ScalarValue value ? ScalarValue.From(value.Spelling) : label.Value);
}

/// <summary>The values of <c>scrape_agents</c>, from the fewest agents to the most.</summary>
public enum ScrapedAgents
{
    None,
    Servers,
    All,
}

/// <summary>A Prometheus job that scrapes services, which it finds in Consul.</summary>
public sealed record ScrapeJob(string Name, ServiceSelector Selector, SourceSpan Span)
{
    /// <summary>The items of <c>services</c>, with their positions.</summary>
    public ImmutableArray<ScalarValue> ServiceNames { get; init; } = [];

    /// <summary>The items of <c>tags</c>, with their positions.</summary>
    public ImmutableArray<ScalarValue> TagNames { get; init; } = [];

    /// <summary>The job's keys for each item of <c>consul_sd_configs</c>.</summary>
    public MapValue Discovery { get; init; } = MapValue.Empty;

    /// <summary>The items of <c>datacenters</c>. Empty for all.</summary>
    public ImmutableArray<ScalarValue> Datacenters { get; init; } = [];

    public bool Searches(Datacenter datacenter) =>
        Datacenters.IsEmpty
        || Datacenters.Any(name => name.Text.Equals(datacenter.Name, StringComparison.OrdinalIgnoreCase));

    /// <summary>The words of <c>consul_labels</c>: names of labels, and <see cref="TargetLabels.AllMeta"/>.</summary>
    public required NameSet ConsulLabels { get; init; }

    /// <summary>The job's <c>labels</c>, which have the same value for all targets.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    public string? MetricsPath { get; init; }

    public string? Scheme { get; init; }

    public string? Interval { get; init; }

    /// <summary>Its other keys, which Prometheus gets as they are.</summary>
    public MapValue Settings { get; init; } = MapValue.Empty;

    /// <summary>The author's relabel rules for targets.</summary>
    public IEnumerable<MapValue> RelabelRules => Settings["relabel_configs"].ListItems<MapValue>();

    /// <summary>Keys of a service's <c>meta</c> that become labels under their own names.</summary>
    public ImmutableArray<string> MetaLabels { get; init; } = [];

    /// <summary>Whether each key of a service's <c>meta</c> becomes a label with a prefix.</summary>
    public bool CopiesAllMeta => MetaLabels.IsEmpty && ConsulLabels.Items.Contains(TargetLabels.AllMeta);

    /// <summary>Whether one of the author's rules sets the address that Prometheus scrapes.</summary>
    public bool SetsAddress => RelabelRules.Any(rule => rule.Text("target_label") == TargetLabels.Endpoint);
}
