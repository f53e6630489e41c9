namespace ConsulGen.Core.Consul;

/// <content>Raft, servers and datacenters.</content>
public sealed partial class Feature
{
    /// <summary>Any raft_protocol but 3 is refused, on clients too.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.9; run with 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature RaftProtocolThreeOnly = new("1.9.0");

    /// <summary>A server keeps server_metadata.json in its data directory.</summary>
    /// <remarks>
    /// agent/consul/server_metadata.go of 1.15.3; run with 1.21.4, which refuses it as configuration.
    /// </remarks>
    public static readonly Feature ServerMetadataFile = new("1.15.3");

    /// <summary>A new data directory stores Raft's log as a WAL. An existing one keeps BoltDB.</summary>
    /// <remarks>CHANGELOG 1.20.0; agent/config/builder.go.</remarks>
    public static readonly Feature WalByDefault = new("1.20.0");

    /// <summary>consul operator autopilot state exists.</summary>
    /// <remarks>CHANGELOG 1.9.0.</remarks>
    public static readonly Feature AutopilotStateCommand = new("1.9.0");

    /// <summary>consul operator raft transfer-leader exists.</summary>
    /// <remarks>CHANGELOG 1.15.0.</remarks>
    public static readonly Feature TransferLeaderCommand = new("1.15.0");

    /// <summary>
    /// primary_datacenter exists. Before, only acl_datacenter names the primary, and also turns on ACLs.
    /// </summary>
    /// <remarks>CHANGELOG 1.4.0.</remarks>
    public static readonly Feature PrimaryDatacenterKey = new("1.4.0");

    /// <summary>The primary datacenter is upgraded first. In upgrades to 1.6, the ACL datacenter is last.</summary>
    /// <remarks>docs, upgrade to 1.6.x.</remarks>
    public static readonly Feature PrimaryUpgradedFirst = new("1.6.0");

    /// <summary>Servers filter by health for their clients, so you must upgrade the servers first.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.19.</remarks>
    public static readonly Feature ServersFilterByHealth = new("1.19.0");

    /// <summary>reconnect_timeout_wan without a WAN port no longer crashes the agent.</summary>
    /// <remarks>CHANGELOG 1.2.3; run with 1.1.0.</remarks>
    public static readonly Feature WanTimeoutWithoutWan = new("1.2.3");

    /// <summary>The agent warns of a datacenter's name that is no DNS label.</summary>
    /// <remarks>CHANGELOG 1.21.2.</remarks>
    public static readonly Feature DatacenterNameWarned = new("1.21.2");

    /// <summary>The agent warns if rpc.enable_streaming and use_streaming_backend conflict.</summary>
    /// <remarks>agent/config/builder.go of 1.9.1 and 1.9.2.</remarks>
    public static readonly Feature StreamingWarned = new("1.9.2");

    /// <summary>Metrics of Raft, Serf and memberlist are missing. 2.1.0 wasn't checked.</summary>
    /// <remarks>github.com/hashicorp/consul issue 23812 and pull requests 23635 and 23813.</remarks>
    public static readonly Feature RaftMetricsMissing = new("2.0.2", until: "2.1.0");

    /// <summary>
    /// With metrics for Prometheus, an agent doesn't start if metrics_prefix isn't a valid metric name.
    /// </summary>
    /// <remarks>lib/telemetry.go, changed by 9088; tried with 1.8.4, 1.10.11 and 1.21.4.</remarks>
    public static readonly Feature MetricsPrefixChecked = new("1.9.0");

    /// <summary>
    /// consul.api.http has labels for method and path, instead of one name for each below consul.http. consul.state
    /// counts nodes, services and instances (up to 1.18 also as consul.consul.state).
    /// </summary>
    /// <remarks>CHANGELOG 1.9.0 (8877, 8603) and 1.19.0 (20674); run with 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature MetricsOfUsage = new("1.9.0");

    /// <summary>
    /// consul.server.isLeader exists. Before, only the leader's counters identify it. Autopilot's gauges don't:
    /// followers report 0 (1.10.0 to 1.10.3) or their own view (1.12.0 and later), and former leaders keep theirs (1.10
    /// and 1.11).
    /// </summary>
    /// <remarks>
    /// agent/consul/leader.go and autopilot.go of 1.10.0, 1.10.4, 1.12.0 and 1.12.3; run with 1.1.0, 1.6.5, 1.8.4 and
    /// 1.10.11.
    /// </remarks>
    public static readonly Feature LeaderGauge = new("1.12.3");

    /// <summary>consul.agent.tls.cert.expiry and consul.mesh.active-root-ca.expiry count down in seconds.</summary>
    /// <remarks>agent/metrics.go and agent/consul/leader_metrics.go of 1.11.0.</remarks>
    public static readonly Feature ExpiryMetrics = new("1.11.0");

    /// <summary>use_streaming_backend and rpc.enable_streaming are on by default.</summary>
    /// <remarks>CHANGELOG 1.10.0; agent/config/default.go.</remarks>
    public static readonly Feature StreamingByDefault = new("1.10.0");

    /// <summary>Agents name the service of a stream in a field that older servers don't read.</summary>
    /// <remarks>agent/rpcclient/health/view.go of 1.12.9 and 1.13.7; run with 1.12.9 and 1.18.2.</remarks>
    public static readonly Feature StreamsByNamedSubject = new("1.13.0");

    /// <summary>The current log file has no timestamp in its name.</summary>
    /// <remarks>CHANGELOG 1.16.2 (18617); logging/logfile.go.</remarks>
    public static readonly Feature LogFileKeepsName = new("1.14.10, 1.15.6, 1.16.2");

    /// <summary>Servers no longer report metrics whose names begin with consul.consul.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.19.</remarks>
    public static readonly Feature DoubledMetricPrefixGone = new("1.19.0");

    /// <summary>A server can force a server of another datacenter out of the WAN pool.</summary>
    /// <remarks>CHANGELOG 1.11.0.</remarks>
    public static readonly Feature ForceLeaveWan = new("1.11.0");

    /// <summary>A secondary datacenter with ACLs or a service mesh can become the primary.</summary>
    /// <remarks>The oldest line that has worked in the lab. With 1.7.3, the mesh CA breaks.</remarks>
    public static readonly Feature SecondaryCanBePromoted = new("1.21.0");

    /// <summary>A server's <c>bind_addr</c> decides whether virtual IPs are IPv4 or IPv6 addresses.</summary>
    /// <remarks>addIPOffset in agent/consul/state/catalog.go of 1.22.0.</remarks>
    public static readonly Feature VirtualIpsFollowBindAddress = new("1.22.0");

    /// <summary>The mesh's Vault CA reads its credentials only from a few directories.</summary>
    /// <remarks>CHANGELOG 1.22.5 (23249), and agent/connect/ca/provider_vault_auth.go of 1.22.7.</remarks>
    public static readonly Feature VaultCredentialDirectories = new("1.22.5");

    /// <summary>The API refuses keys with a space at an end, a part <c>..</c>, or an escaped space.</summary>
    /// <remarks>validateKVKey in agent/kvs_endpoint.go of 1.22.7.</remarks>
    public static readonly Feature KeyNamesValidated = new("1.22.0");

    /// <summary>The restart lock of <c>install.sh apply --restart-when-safe</c> supports this version.</summary>
    /// <remarks>The lab has run it with 1.15.11 and later.</remarks>
    public static readonly Feature RestartLock = new("1.15.0");

    /// <summary>The HTTP API rejects a body that is larger than <c>limits.http_max_request_body_size</c>.</summary>
    /// <remarks>agent/http.go of 2.1.0. The CHANGELOG says "Enterprise only", but both editions have it.</remarks>
    public static readonly Feature RequestBodyLimit = new("1.21.19+ent, 2.1.0");

    /// <summary>A mesh with a minimum of TLS 1.3, and no maximum, gives Envoy that version as its maximum.</summary>
    /// <remarks>CHANGELOG 2.1.1 (24083).</remarks>
    public static readonly Feature MeshMaximumFollowsMinimum = new("2.1.1");

    /// <summary>An agent publishes two metric series for each mesh certificate in its cache.</summary>
    /// <remarks>agent/leafcert/leafcert.go of 2.1.1.</remarks>
    public static readonly Feature LeafCertificateMetrics = new("2.0.0");
}
