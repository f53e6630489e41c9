using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Bundles;

/// <summary>All emitters, in the order of the README. A new one is a class and a line here.</summary>
internal static class EmitterCatalog
{
    /// <summary>The emitter of the agent's main file.</summary>
    public static readonly IAgentEmitter Configuration = new AgentConfigEmitter();

    public static readonly ImmutableArray<IAgentEmitter> Agents =
    [
        Configuration,
        new ServiceEmitter(),
        new SystemdEmitter(),
        new SupervisorEmitter(),
        new BindAddressEmitter(),
        new PoolEmitter(),
        new RejoinEmitter(),
        new BackupEmitter(),
        new EnvoyEmitter(),
        new DnsForwardEmitter(),
    ];

    public static readonly ImmutableArray<IHostEmitter> Hosts =
    [
        new KeepalivedEmitter(),
        new SiteEmitter(),
        new FirewallEmitter(),
        new AppEmitter(),
        new CustomFileEmitter(),
    ];

    public static readonly ImmutableArray<ILoadBalancerEmitter> LoadBalancers =
    [
        new NginxEmitter(),
        new HaproxyEmitter(),
    ];

    /// <summary>All that write files for hosts.</summary>
    public static readonly ImmutableArray<IFileEmitter> ForFiles = [.. Agents, .. LoadBalancers, .. Hosts];

    public static readonly ImmutableArray<ITopologyEmitter> Prometheus =
    [
        new PrometheusEmitter(),
        new AlertRulesEmitter(),
    ];

    public static readonly ImmutableArray<ITopologyEmitter> Topology =
    [
        new GitAttributesEmitter(),
        .. Prometheus,
        new DashboardEmitter(),
        new ReadmeEmitter(),
        new ClusterEmitter(),
    ];

    public static ILoadBalancerEmitter FindProxy(BalancerSoftware software) =>
        LoadBalancers.Single(emitter => emitter.Software == software);
}
