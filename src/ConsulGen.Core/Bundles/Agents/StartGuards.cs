using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The lines with which an agent's unit or supervisor program works on a host that only has a copy of <c>rootfs</c>.
/// They are added last, so that no template or override lets an agent start without its secrets. The boot script of a
/// pool does this work itself.
/// </summary>
public static class StartGuards
{
    private const string Service = "Service";

    /// <summary>The shell's <c>$0</c> in each of these commands, by which <see cref="IsGuard"/> knows them.</summary>
    private const string Mark = "' consulgen";

    private const string NeedsSecrets = "The agent doesn't start without its secrets.";

    private const string TestFile = """test -s "$1" || { echo "$1 is missing, empty or unreadable." >&2; exit 1; }""";

    /// <summary>
    /// Whether the line of a systemd unit is one of these, or the template's <c>ExecStopPost</c>. A change of such a
    /// line needs no restart.
    /// </summary>
    public static bool IsGuard(IniLine line) =>
        line.Setting switch
        {
            ("ExecStartPre" or "ExecStopPost", var command) => command.Contains(Mark, StringComparison.Ordinal),
            ("Wants" or "After", var unit) => unit.EndsWith(DirectoriesEmitter.Suffix, StringComparison.Ordinal),
            _ => false,
        };

    internal static void AddToUnit(IniFile unit, Agent agent)
    {
        if (agent.Pool is not null || unit.Find(Service, "ExecStart") is not [var start, ..])
            return;
        if (DirectoriesEmitter.IsRequired(agent))
        {
            var name = agent.Install.Unit + DirectoriesEmitter.Suffix;
            foreach (var key in (string[])["Wants", "After"])
                unit.Append("Unit", [IniLine.CreateDirective("Unit", key, name)]);
        }

        if (ListSecretFiles(agent) is [_, ..] files)
        {
            // Unlike an Assert, a failed command is repeated, so a file may arrive later in the boot.
            var script = $"while test $# != 0; do {TestFile}; shift; done".Replace("$", "$$", StringComparison.Ordinal);
            var words = string.Join(' ', files.Select(Systemd.Argument));
            var test = IniLine.CreateDirective(Service, "ExecStartPre", $"/bin/sh -c '{script}{Mark} {words}");
            IniLine[] lines = [IniLine.CreateComment(Service, NeedsSecrets), test];
            // The inventory's own commands come first, because they can fetch the files.
            if (unit.Find(Service, "ExecStartPre").Count > 0)
                unit.Append(Service, lines);
            else
                unit.InsertBefore(start, lines);
        }
    }

    internal static void AddToProgram(IniFile file, string section, Agent agent)
    {
        var files = ListSecretFiles(agent);
        if (agent.Pool is not null || files.Count == 0 || file.Find(section, "command") is not [.., var command])
            return;
        const string Script = $"while test \"$1\" != --; do {TestFile}; shift; done; shift; exec \"$@\"";
        var words = string.Join(' ', files.Select(Supervisor.CommandWord));
        var guarded = $"/bin/sh -c '{Script}{Mark} {words} -- {command.Setting!.Value.Value}";
        var comment = IniLine.CreateComment(section, NeedsSecrets);
        file.Replace(section, "command", [comment, IniLine.CreateDirective(section, "command", guarded)]);
    }

    /// <summary>The files with the agent's secret settings, certificates and keys.</summary>
    private static List<string> ListSecretFiles(Agent agent)
    {
        var files = AgentFiles
            .RequiredFiles(agent)
            .Where(file => file.Key.EndsWith("_file", StringComparison.Ordinal) && !file.Path.Any(char.IsControl))
            .Select(file => file.Path)
            .Order(StringComparer.Ordinal)
            .AsEnumerable();
        if (SecretSplit.HasSecretsFile(agent))
            files = files.Prepend(AgentPaths.SecretsFile(agent));
        return [.. files.Distinct()];
    }
}
