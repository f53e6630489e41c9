using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes the units that keep a starting server from skipping entries. See <see cref="RaftReplay"/>.</summary>
internal sealed class BindAddressEmitter : IAgentEmitter
{
    public FileKind Kind => FileKind.Unit;

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (!RaftReplay.IsProtected(agent, templates))
            return [];
        var model = new BindAddressModel(agent);
        var units = agent.Install.UnitDir;
        var name = model.Name;
        return
        [
            Render($"{units}/{name}.socket", "bind-address.socket") with
            {
                ExtraUnit = new ExtraUnit($"{name}.socket", ExtraUnitKind.Dedicated),
            },
            Render($"{units}/{name}@.service", "bind-address.service"),
            Render($"{units}/{agent.Install.Unit}.service.d/consulgen-bind-address.conf", "bind-address-drop-in.conf"),
        ];

        HostFile Render(string path, string template) => new(path, templates.Render(template, Systemd.Argument, model));
    }
}

internal sealed class BindAddressModel(Agent agent) : ITemplateModel
{
    /// <summary>The name of the socket unit, without its suffix.</summary>
    public string Name => agent.Install.Unit + RaftReplay.UnitSuffix;

    public string User => agent.Install.User;

    /// <summary>Whether the socket answers with an IPv6 address. Consul looks only at the address family.</summary>
    public bool IsIpv6 => RaftReplay.BindsToIPv6(agent);
}
