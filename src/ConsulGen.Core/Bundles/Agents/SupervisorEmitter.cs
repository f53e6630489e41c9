using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes an agent's supervisor program. The inventory's options have priority.</summary>
internal sealed class SupervisorEmitter : IAgentEmitter
{
    public FileKind Kind => FileKind.Unit;

    public ImmutableArray<string> Keys { get; } = ["apps", "backup", "environment", "services", "supervisor"];

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (agent.Install is not { Supervisor: true } install)
            return [];
        var model = new SupervisorModel(
            agent.Name,
            install.Unit,
            install.Binary,
            install.ConfigDir,
            install.User,
            ServiceTimes.Start,
            ServiceTimes.StartRetries,
            ServiceTimes.Stop
        );
        var file = IniFile.ParseSupervisor(new("", templates.Render("supervisor.conf", Supervisor.Value, model)));
        var section = $"program:{install.Unit}";
        if (!file.Directives.Any(line => line.Section == section))
            templates.Reject("supervisor.conf", $"The result has no section `[{section}]`, which a deployment starts.");
        if (Supervisor.ListErrorLogOptions(agent.Supervisor).Any())
            file.Replace(section, Supervisor.RedirectOption, []);
        Supervisor.Override(file, section, agent.Supervisor.Without("conf_dir"));
        var variables = agent.Variables.Select(variable => Supervisor.Assignment(variable.Name, variable.Text));
        Supervisor.AddVariables(file, section, [.. variables]);
        StartGuards.FromAgent(agent).AddToProgram(file, section);
        return [HostFile.CreateUnit(agent.SupervisorFile, file)];
    }
}

internal sealed record SupervisorModel(
    string NodeName,
    string Unit,
    string Binary,
    string ConfigDir,
    string User,
    string StartSeconds,
    string StartRetries,
    string StopSeconds
) : ITemplateModel;
