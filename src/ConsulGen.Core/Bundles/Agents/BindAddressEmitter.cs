using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes the units that keep a starting server from skipping entries. See <see cref="RaftReplay"/>.</summary>
internal sealed partial class BindAddressEmitter : IAgentEmitter
{
    public FileKind Kind => FileKind.Unit;

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (!RaftReplay.IsProtected(agent))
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

    /// <summary>
    /// Rewrites the unit's <c>ExecStart</c>, so that a shell sets <c>CONSUL_HTTP_ADDR</c> to the socket and then starts
    /// the agent. <c>Environment</c> would also affect the unit's other commands, and an <c>EnvironmentFile</c> could
    /// replace the value. The <c>env</c> of uutils 0.0.30 would stay the main process, so a reload would kill it and
    /// the agent.
    /// </summary>
    public static void PassSocketToAgent(IniFile unit, Agent agent)
    {
        const string Service = "Service";
        var commands = unit.Find(Service, "ExecStart");
        // An empty value only resets the list of commands.
        if (commands.Find(command => command.Setting?.Value != "") is not { } first)
            return;
        var socket = new BindAddressModel(agent).Name;
        // Without this line, the journal would name the agent "sh".
        if (unit.Find(Service, "SyslogIdentifier").Count == 0)
            unit.InsertBefore(first, IniLine.CreateDirective(Service, "SyslogIdentifier", "consul"));
        var reason = $"The variable works around a bug of Consul, which {socket}.socket describes.";
        unit.InsertBefore(first, IniLine.CreateComment(Service, reason));
        var variable = Systemd.Argument($"CONSUL_HTTP_ADDR=unix:///run/{socket}.sock");
        var wrapped = commands.Select(command => StartCommand().Replace(command.Setting!.Value.Value, Wrap));
        unit.Replace(Service, "ExecStart", [.. wrapped.Select(CreateStartCommand)]);

        static IniLine CreateStartCommand(string value) =>
            IniLine.CreateDirective(Service, "ExecStart", Systemd.PreventLineContinuation(value));

        string Wrap(Match command)
        {
            var prefix = string.Concat(command.Groups["prefix"].Captures);
            var start = $"""/bin/sh -c 'export "$0" && exec "$@"' {variable} {command.Groups["program"].Value}""";
            // Escape dollars, except after the prefix ":", with which systemd leaves them alone.
            if (!prefix.Contains(':', StringComparison.Ordinal))
                start = start.Replace("$", "$$", StringComparison.Ordinal);
            return prefix + start;
        }
    }

    /// <summary>
    /// Matches a command up to the program's arguments. After the prefix <c>@</c>, it includes the second word, which
    /// only names the process.
    /// </summary>
    [GeneratedRegex("""^(?:(?<prefix>[-:+!])|(?<renamed>@))*(?<program>"[^"]*"|[^\s\\]+)(?(renamed) +\S+)""")]
    private static partial Regex StartCommand();
}

internal sealed class BindAddressModel(Agent agent) : ITemplateModel
{
    /// <summary>The name of the socket unit, without its suffix.</summary>
    public string Name => agent.Install.Unit + RaftReplay.UnitSuffix;

    public string User => agent.Install.User;

    /// <summary>Whether the socket answers with an IPv6 address. Consul looks only at the address family.</summary>
    public bool IsIpv6 => RaftReplay.BindsToIPv6(agent);
}
