using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes a systemd unit for each of an agent's <see cref="EnvoyProxies"/>.</summary>
internal sealed class EnvoyEmitter : IAgentEmitter
{
    public ImmutableArray<string> Keys { get; } = ["apps", "services"];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host is Agent agent && HostRequirements.RunsEnvoy(agent))
            yield return new($"{host.Unit}-envoy-*", "An Envoy for each sidecar and gateway.");
    }

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates) =>
        from app in agent.Apps
        let unit = ExtraUnit.ForApp(app, agent)
        where unit is not null
        let text = templates.RenderOnce("envoy.service", Systemd.Argument, EnvoyModel.FromApp(app, agent))
        select new HostFile($"{agent.Install.UnitDir}/{unit.Name}", text) { ExtraUnit = unit };
}

/// <param name="Mounts">See <see cref="RequiredMounts"/>.</param>
internal sealed record EnvoyModel(
    string AgentUnit,
    string Binary,
    string EnvironmentFile,
    EquatableList<string> Mounts,
    string ProxyId,
    int AdminPort,
    bool BindsLowPorts
) : ITemplateModel
{
    public static EnvoyModel FromApp(App app, Agent agent) =>
        new(
            agent.Install.Unit,
            agent.Install.Binary,
            app.DirectoryOn(agent) + "/consul.env",
            [.. RequiredMounts.List(RequiredMounts.ParentOf(agent.Install.Binary), app.DirectoryOn(agent))],
            app.Settings.Text("proxy_id")!,
            app.Settings.Number("admin_port") ?? 0,
            app.Settings.Flag("binds_low_ports") is true
        );
}
