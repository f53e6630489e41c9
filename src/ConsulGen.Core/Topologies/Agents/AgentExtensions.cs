using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// What an agent's settings mean in its release of Consul. Rules about behavior use these members. Only rules about one
/// key read that key itself.
/// </summary>
public static class AgentExtensions
{
    extension(Agent agent)
    {
        public AclSettings Acl => new(agent);

        public TlsSettings Tls => new(agent);

        public MeshSettings Mesh => new(agent);

        public GossipPhase Gossip => GossipPhase.FromAgent(agent);

        public AutomaticSettings Automatic => new(agent);

        public MetricsSettings Metrics => new(agent);

        public StreamingSettings Streaming => new(agent);

        public string AdvertisedAddress => Topologies.AdvertisedAddress.Find(agent);

        /// <summary><c>bind_addr</c>: an IP address or a template. Null if it isn't set.</summary>
        public string? BindAddress => agent.Config.Text("bind_addr");

        /// <summary><c>encrypt</c>: usually a secret reference. Null if it isn't set.</summary>
        public Value? GossipKey => agent.Config["encrypt"];

        /// <summary><c>bootstrap</c>: whether the server elects itself without waiting for others.</summary>
        public bool BootstrapsAlone => agent.Config.Flag("bootstrap") is true;

        public ListValue? RetryJoin => agent.Config["retry_join"] as ListValue;

        public ListValue? RetryJoinWan => agent.Config["retry_join_wan"] as ListValue;

        public ListValue? PrimaryGateways => agent.Config["primary_gateways"] as ListValue;

        public ListValue? Recursors => agent.Config["recursors"] as ListValue;

        /// <summary>The configuration entries that a leader creates if they don't exist yet.</summary>
        public ListValue? BootstrapEntries => agent.Config.At("config_entries", "bootstrap") as ListValue;

        public int RaftProtocol => Topologies.RaftProtocol.UsedBy(agent);

        /// <summary>
        /// Whether the agent saves the gossip keys in its data directory. Saved keys override <c>encrypt</c>.
        /// </summary>
        public bool KeepsKeyring => agent.Config.Flag("disable_keyring_file") is not true;

        /// <summary>The setting that turns on the built-in web UI. Null if it is off.</summary>
        public ScalarValue? UiSetting =>
            (agent.Config.At("ui_config", "enabled") ?? agent.Config["ui"]) is ScalarValue { Text: "true" } on
                ? on
                : null;

        /// <summary>How long a blocking query without <c>wait</c> blocks, in seconds.</summary>
        public double DefaultQueryTime => GoDuration.Seconds(agent.Config.Text("default_query_time")) ?? 300;

        /// <summary>
        /// How long any blocking query can block, in seconds. <c>max_query_time</c> doesn't limit queries without
        /// <c>wait</c>. Consul adds up to 1/16, so that queries don't all end at the same time.
        /// </summary>
        public double LongestQueryTime =>
            Math.Max(GoDuration.Seconds(agent.Config.Text("max_query_time")) ?? 600, agent.DefaultQueryTime) * 17 / 16;

        /// <summary>The list <c>watches</c>. Null if it is missing or empty.</summary>
        public ListValue? WatchesSetting =>
            agent.Config["watches"] is ListValue { Items.IsEmpty: false } watches ? watches : null;

        public IEnumerable<Watch> Watches =>
            agent.WatchesSetting?.Items.OfType<MapValue>().Select(w => new Watch(w)) ?? [];

        public StopBehavior Stop => StopBehavior.FromAgent(agent);

        public bool HasLicense => License.IsConfigured(agent);

        /// <summary>
        /// The scheduled backup of a server. Null if there is none, or if the server has no HTTP API.
        /// </summary>
        public Backup? ActiveBackup =>
            agent is { IsServer: true, Backup: { } backup } && HttpApi.FromAgent(agent) is not null ? backup : null;

        /// <summary>
        /// The DNS resolver on the host that forwards names to the agent. Null if there is none, or if the agent offers
        /// no DNS.
        /// </summary>
        public DnsResolver? Resolver => DnsService.FromAgent(agent) is null ? null : agent.DnsForward?.Resolver;

        /// <summary>The <c>data_dir</c>, without a trailing slash. Null if the agent has none.</summary>
        public string? DataDirectory =>
            agent.Config.Text("data_dir") is { Length: > 1 } data ? data.TrimEnd('/') : null;
    }
}
