using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes an agent's systemd unit. The inventory's directives have priority. Tried with systemd 252 and Consul 1.1.0 to
/// 1.10.11.
/// </summary>
internal sealed class SystemdEmitter : IAgentEmitter
{
    public FileKind Kind => FileKind.Unit;

    public ImmutableArray<string> Keys { get; } = ["apps", "backup", "environment", "services", "systemd"];

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates) =>
        agent.Install.Systemd ? [templates.RenderOnce(UnitInputs.FromAgent(agent, templates))] : [];
}

/// <summary>All that an agent's systemd unit is made from.</summary>
/// <param name="Overrides">The inventory's <c>systemd</c>.</param>
/// <param name="Assignments">The inventory's <c>environment</c>, in systemd's syntax.</param>
internal sealed record UnitInputs(
    string Path,
    SystemdModel Model,
    WrittenValue Overrides,
    EquatableList<string> Assignments,
    StartGuards Guards
) : IFileInputs<HostFile>
{
    private const string TemplateName = "consul.service";

    public string Template => TemplateName;

    public static UnitInputs FromAgent(Agent agent, TemplateSet templates) =>
        new(
            $"{agent.Install.UnitDir}/{agent.Install.Unit}.service",
            SystemdModel.FromAgent(agent, withName: templates.OwnTemplateUses(TemplateName, "node_name")),
            new WrittenValue(agent.Systemd),
            [.. agent.Variables.Select(variable => Systemd.Assignment(variable.Name, variable.Text))],
            StartGuards.FromAgent(agent)
        );

    public HostFile Render(TemplateSet templates) => HostFile.CreateUnit(Path, RenderLines(templates));

    public IniFile RenderLines(TemplateSet templates)
    {
        var unit = IniFile.Parse(templates.Render(Template, Systemd.Argument, Model));
        Systemd.Override(unit, (MapValue)Overrides.Value!);
        Systemd.Override(unit, MapValue.Nest(["Service", "Environment"], ListValue.From(Assignments)));
        Guards.AddToUnit(unit);
        return unit;
    }
}
