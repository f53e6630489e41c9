using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Bugs that affect every cluster, or a way to run the agent.</summary>
internal static class GeneralIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.1.0",
            "1.4.1",
            "`disable_host_node_id: false` without `node_id`, for another user than root",
            (a, _) => a.Config.Flag("disable_host_node_id") is false && a.NodeId is null && a.Install.User != "root",
            "Agents that don't run as root can't read the host's ID, so they get another node ID when you reinstall "
                + "the host.",
            "CHANGELOG 1.4.1 (4914); pull request 4926",
            workaround: "Set `node_id`."
        ),
        new(
            "1.1.0",
            "1.7.2",
            "`ui` with `http_config.response_headers`",
            (a, _) =>
                a.Config.Flag("ui") is true && !a.Config.Map("http_config").Map("response_headers").Entries.IsEmpty,
            "The pages of the web UI lack the headers in `response_headers`. Only the API sends them.",
            "CHANGELOG 1.7.2 (7369); issue 5712",
            workaround: "Add the headers in a proxy in front of the UI."
        ),
        new(
            "1.1.0",
            "1.12.1",
            "`telemetry.dogstatsd_addr` with a host name",
            (a, _) => HasNamedDogStatsd(a),
            "Agents don't start while DNS can't resolve the name in `dogstatsd_addr`.",
            "CHANGELOG 1.12.1 (13091)",
            workaround: "Use an IP address in `dogstatsd_addr`."
        ),
        new(
            "1.2.1",
            "1.2.3",
            "`ports.http` and `ports.https` off",
            (a, _) => a.Ports.Http.IsOff && a.Ports.Https.IsOff,
            "Agents don't start if both HTTP and HTTPS are off.",
            "CHANGELOG 1.2.3 (4655); agent/agent.go of 1.2.0 and 1.2.1",
            workaround: "Turn on `ports.http` at 127.0.0.1."
        ),
        new(
            "1.9.0",
            "1.9.2",
            "agents that Prometheus scrapes",
            (a, _) => a.Metrics.AreForPrometheus,
            "Agents log errors about the help texts of metrics when Prometheus scrapes them.",
            "CHANGELOG 1.9.2 (9510); issue 9471"
        ),
        new(
            "1.10.0",
            "1.10.4",
            "servers that Prometheus scrapes",
            (a, _) => a.IsServer && a.Metrics.AreForPrometheus,
            "Servers report 0 for `consul_autopilot_healthy` while they have no value, as if the cluster were "
                + "unhealthy.",
            "CHANGELOG 1.10.4 (11231); issues 10730 and 11152"
        ),
        new(
            "1.11.9, 1.12.1",
            "1.11.10, 1.12.2",
            "everywhere",
            (_, _) => true,
            "Blocking queries for a single KV key fail with \"i/o deadline reached\".",
            "CHANGELOG 1.11.10 and 1.12.2 (13344)"
        ),
        new(
            "1.12.0+ent",
            "1.12.1",
            "Enterprise, since Nomad may be anywhere",
            (a, _) => a.Version.IsEnterprise,
            "Nomad Enterprise can't remove its services from namespaces other than `default`.",
            Docs
        ),
        new(
            "1.13.8",
            "1.13.9",
            "everywhere, since Nomad may be anywhere",
            (_, _) => true,
            "Nomad can't parse Consul's version number, so it doesn't schedule jobs that need Consul.",
            Docs
        ),
        new(
            "1.15.0",
            "1.15.2",
            "everywhere",
            (_, _) => true,
            "Blocking queries that the agent answers from its cache can hang forever.",
            "CHANGELOG 1.15.2, which takes back a change of 1.15.0 (16818, 14956)"
        ),
        new(
            "1.18.0",
            "1.18.2",
            "agents that supervisor runs, which gives them no HOME",
            (a, _) => a.Install.Supervisor && AgentVariable.Find(a, "HOME") is null,
            "Agents don't start if the environment variable HOME is not set.",
            "github.com/hashicorp/consul issue 20889 and pull request 20926",
            workaround: "Set `environment: { HOME: /opt/consul }`."
        ),
        new(
            "1.21.5",
            "1.21.6+ent, 1.22.0",
            "everywhere",
            (_, _) => true,
            "KV keys with spaces, colons or other special characters can't be read or written.",
            "github.com/hashicorp/consul pull request 22682, fixed by 22931 and 22939"
        ),
        new(
            "1.22.4",
            "1.22.5",
            "everywhere",
            (_, _) => true,
            "Agents close HTTP connections after 30 seconds. This breaks blocking queries and Prometheus's service "
                + "discovery. HashiCorp withdrew this release.",
            "CHANGELOG 1.22.4; github.com/hashicorp/consul pull requests 23267 and 23272"
        ),
        new(
            "1.18.21+ent, 1.21.11+ent, 1.22.5",
            null,
            "`cache` or `http_config.use_cache: true`, which show that programs ask with `?cached`",
            (a, _) => a.Config.Map("http_config").Flag("use_cache") ?? !a.Config.Map("cache").IsEmpty,
            "The agent stops refreshing an answer in its cache, so requests with `?cached` get old instances for good.",
            "CHANGELOG 1.22.5 (23157); github.com/hashicorp/consul issue 23368; run with 1.21.4 and 2.1.0-dev",
            workaround: "Set `http_config.use_cache: false`."
        ),
        new(
            "1.18.21+ent, 1.21.11+ent, 1.22.5",
            null,
            "a native service, or a sidecar that doesn't run Envoy",
            (a, _) => CachesForMesh(a) && IssueConditions.ServicesOf(a).Any(s => UsesAgentForMesh(s, a)),
            "Native services and the built-in proxy keep old intentions and CA roots.",
            "agent/agent_endpoint.go and agent/cache/cache.go; run with 1.21.4 and 1.22.7; `use_cache` read in the "
                + "release notes 2.0.3 (23797)",
            workaround: "Use Envoy as the sidecar, with `envoy: true`. With Consul 2.0.3 and later, you can set "
                + "`http_config.use_cache: false` instead."
        ),
    ];

    /// <summary>The source "Upgrading specific versions" in Consul's documentation.</summary>
    public const string Docs = "docs, upgrade to specific versions";

    private static bool CachesForMesh(Agent agent) =>
        !agent.Version.Has(Feature.MeshCacheCanBeDisabled)
        || agent.Config.Map("http_config").Flag("use_cache") is not false;

    private static bool UsesAgentForMesh(MapValue service, Agent agent) =>
        service.Map("connect").Flag("native") is true
        || (!agent.HasEnvoy && !agent.Ports.Grpc.IsOpen && DefinitionKeys.SidecarOf(service) is not null);

    /// <summary>
    /// Whether <c>dogstatsd_addr</c> has a host name. Names in Consul's own domain don't count, because the rule
    /// metrics-need-consul-dns reports them.
    /// </summary>
    private static bool HasNamedDogStatsd(Agent agent)
    {
        var hostAndPort = agent.Config.Map("telemetry").Text("dogstatsd_addr")?.Split(':');
        if (hostAndPort is not [var host, _] || host is "localhost" or "unix")
            return false;
        return IssueConditions.IsHostName(host) && !DnsService.IsInDomain(agent, host);
    }
}
