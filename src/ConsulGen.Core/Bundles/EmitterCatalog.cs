namespace ConsulGen.Core.Bundles;

/// <summary>All emitters. A new one is a class in its own directory and a line here.</summary>
internal static class EmitterCatalog
{
    public static readonly ImmutableArray<IAgentEmitter> Agents =
    [
        new AgentConfigEmitter(),
        new ServiceEmitter(),
        new SystemdEmitter(),
        new SupervisorEmitter(),
        new RejoinEmitter(),
        new BindAddressEmitter(),
        new BackupEmitter(),
        new DnsForwardEmitter(),
        new EnvoyEmitter(),
        new PoolEmitter(),
    ];

    public static readonly ImmutableArray<IHostEmitter> Hosts =
    [
        new FirewallEmitter(),
        new KeepalivedEmitter(),
        new SiteEmitter(),
        new AppEmitter(),
        new CustomFileEmitter(),
    ];

    public static readonly ImmutableArray<ILoadBalancerEmitter> LoadBalancers =
    [
        new NginxEmitter(),
        new HaproxyEmitter(),
    ];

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
}
