using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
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
    public static string PassSocketToAgent(string unit, Agent agent)
    {
        var socket = new BindAddressModel(agent).Name;
        var variable = Systemd.Argument($"CONSUL_HTTP_ADDR=unix:///run/{socket}.sock");
        var hasIdentifier = unit.Contains("\nSyslogIdentifier=", StringComparison.Ordinal);
        return StartCommand().Replace(unit, Wrap);

        string Wrap(Match command)
        {
            var text = new StringBuilder();
            // Without this line, the journal would name the agent "sh".
            if (!hasIdentifier)
                text.Line("SyslogIdentifier=consul");
            text.Line($"# The variable works around a bug of Consul, which {socket}.socket describes.");
            var prefix = string.Concat(command.Groups["prefix"].Captures);
            var start = $"""/bin/sh -c 'export "$0" && exec "$@"' {variable} {command.Groups["program"].Value}""";
            // Escape dollars, except after the prefix ":", with which systemd leaves them alone.
            if (!prefix.Contains(':', StringComparison.Ordinal))
                start = start.Replace("$", "$$", StringComparison.Ordinal);
            return $"{text}ExecStart={prefix}{start}";
        }
    }

    /// <summary>
    /// Matches <c>ExecStart</c> up to the program's arguments. After the prefix <c>@</c>, it includes the second word,
    /// which only names the process.
    /// </summary>
    [GeneratedRegex(
        """^ExecStart *= *(?:(?<prefix>[-:+!])|(?<renamed>@))*(?<program>"[^"\n]*"|[^\s\\]+)(?(renamed) +\S+)""",
        RegexOptions.Multiline
    )]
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
