namespace ConsulGen.Core;

/// <summary>All emitters. A new one is a class in its own directory and a line here.</summary>
internal static class EmitterCatalog
{
    public static readonly ImmutableArray<IAgentEmitter> Agents =
    [
        new AgentConfigEmitter(),
        new ServiceEmitter(),
        new SystemdEmitter(),
        new SupervisorEmitter(),
        new BackupEmitter(),
        new DnsForwardEmitter(),
    ];

    public static readonly ImmutableArray<IHostEmitter> Hosts =
    [
        new FirewallEmitter(),
        new KeepalivedEmitter(),
        new AppEmitter(),
        new CustomFileEmitter(),
    ];

    public static readonly ImmutableArray<ILoadBalancerEmitter> LoadBalancers =
    [
        new NginxEmitter(),
        new HaproxyEmitter(),
    ];

    public static readonly ImmutableArray<ITopologyEmitter> Topology =
    [
        new GitAttributesEmitter(),
        new PrometheusEmitter(),
        new AlertRulesEmitter(),
        new DashboardEmitter(),
        new InstallEmitter(),
        new ReadmeEmitter(),
        new DeployEmitter(),
        new RecoveryEmitter(),
        new ClusterEmitter(),
    ];

    /// <summary>Emitters for a Compose bundle, which needs no deployment or recovery, and has another README.</summary>
    public static readonly ImmutableArray<ITopologyEmitter> Compose = Topology.RemoveAll(e =>
        e is ReadmeEmitter or DeployEmitter or RecoveryEmitter
    );
}
