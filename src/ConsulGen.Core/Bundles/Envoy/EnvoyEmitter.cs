using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes a systemd unit for each of an agent's <see cref="EnvoyProxies"/>.</summary>
internal sealed class EnvoyEmitter : IAgentEmitter
{
    public FileKind Kind => FileKind.Envoy;

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates) =>
        from app in agent.Apps
        let unit = ExtraUnit.ForApp(app, agent)
        where unit is not null
        let text = templates.Render("envoy.service", Systemd.Argument, new EnvoyModel(agent, app))
        select new HostFile($"{agent.Install.UnitDir}/{unit.Name}", text) { ExtraUnit = unit };
}

internal sealed class EnvoyModel(Agent agent, App app) : ITemplateModel
{
    public string AgentUnit => agent.Install.Unit;

    public string Binary => agent.Install.Binary;

    public string EnvironmentFile => app.DirectoryOn(agent) + "/consul.env";

    /// <inheritdoc cref="RequiredMounts"/>
    public IEnumerable<string> Mounts => RequiredMounts.List(RequiredMounts.ParentOf(Binary), app.DirectoryOn(agent));

    public string ProxyId => app.Settings.Text("proxy_id")!;

    public int AdminPort => app.Settings.Number("admin_port") ?? 0;

    public bool BindsLowPorts => app.Settings.Flag("binds_low_ports") is true;
}
