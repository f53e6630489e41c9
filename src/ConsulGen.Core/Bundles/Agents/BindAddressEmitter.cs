using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes the units that keep a starting server from skipping entries. See <see cref="RaftReplay"/>.</summary>
internal sealed class BindAddressEmitter : IAgentEmitter
{
    private const string Service = "Service";

    /// <summary>What the built-in unit runs beside the agent. None of them reads the variable.</summary>
    private static readonly string[] OwnPrograms = ["curl", "kill", "test"];

    public FileKind Kind => FileKind.Unit;

    public ImmutableArray<string> Keys { get; } = ["environment", "services", "systemd"];

    public IEnumerable<OptionalFile> OptionalFiles =>
        [
            new(
                RaftReplay.Templates,
                host => host is Agent agent && RaftReplay.CanUseSocket(agent),
                "a starting server can lose configuration entries, because of a bug in Consul"
            ),
        ];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host is Agent agent && RaftReplay.CanUseSocket(agent))
            yield return new(
                host.Unit + RaftReplay.UnitSuffix,
                "A Unix socket that works around a bug of Consul, with which a starting server can lose configuration "
                    + $"entries. Only `{agent.Install.User}` and root can use it."
            );
    }

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (!RaftReplay.CanUseSocket(agent))
            return [];
        var model = new BindAddressModel(agent);
        var units = agent.Install.UnitDir;
        var name = model.Name;
        var dropIn = IniFile.Parse(templates.Render("bind-address-drop-in.conf", Systemd.Argument, model));
        var unit = UnitInputs.FromAgent(agent, templates).RenderLines(templates);
        dropIn.Append(Service, SetVariable(unit, model.Variable));
        return
        [
            Render($"{units}/{name}.socket", "bind-address.socket") with
            {
                ExtraUnit = new ExtraUnit($"{name}.socket", ExtraUnitKind.Dedicated),
            },
            Render($"{units}/{name}@.service", "bind-address.service"),
            new($"{units}/{agent.Install.Unit}.service.d/consulgen-bind-address.conf", $"{dropIn}")
            {
                Effect = FileEffect.Restart,
            },
        ];

        HostFile Render(string path, string template) => new(path, templates.Render(template, Systemd.Argument, model));
    }

    /// <summary>The lines of the drop-in that give the variable to the agent, and to no other command.</summary>
    private static List<IniLine> SetVariable(IniFile unit, string assignment)
    {
        var command = unit.Find(Service, "ExecStart").LastOrDefault()?.Setting!.Value.Value ?? "";
        var program = command.TrimStart('-', '+', '!');
        // With the prefix @ or :, systemd would read the words of a wrapper in another way.
        if (!unit.Directives.Any(ConflictsWithVariable) || program is "" or ['@' or ':', ..])
            return [IniLine.CreateDirective(Service, "Environment", assignment)];
        // The env of uutils 0.0.30 would stay the main process, so a reload would kill it and the agent.
        var wrapper = $"{command[..^program.Length]}/bin/sh -c 'export \"$$0\" && exec \"$$@\"'";
        return
        [
            IniLine.CreateComment(Service, "Only the agent gets this variable. Other commands need the real API."),
            IniLine.CreateDirective(Service, "ExecStart", ""),
            IniLine.CreateDirective(Service, "ExecStart", $"{wrapper} {assignment} {program}"),
        ];
    }

    /// <summary>Whether the line can replace a value from <c>Environment</c>, or runs a command of the team.</summary>
    private static bool ConflictsWithVariable(IniLine line) =>
        line.Setting switch
        {
            (_, "") or ("ExecStart" or "ExecPaths" or "ExecSearchPath", _) => false,
            ("EnvironmentFile" or "UnsetEnvironment", _) => true,
            var (key, command) when key.StartsWith("Exec", StringComparison.Ordinal) =>
                !OwnPrograms.Contains(GetProgramName(command)),
            _ => false,
        };

    private static string GetProgramName(string command) => command.Split(' ')[0].Split('/')[^1];
}

internal sealed class BindAddressModel(Agent agent) : ITemplateModel
{
    /// <summary>The name of the socket unit, without its suffix.</summary>
    public string Name => agent.Install.Unit + RaftReplay.UnitSuffix;

    /// <summary>The assignment that points the agent to the socket.</summary>
    public string Variable => $"CONSUL_HTTP_ADDR=unix:///run/{Name}.sock";

    public string User => agent.Install.User;

    /// <summary>Whether the socket answers with an IPv6 address. Consul looks only at the address family.</summary>
    public bool IsIpv6 => RaftReplay.BindsToIPv6(agent);
}
