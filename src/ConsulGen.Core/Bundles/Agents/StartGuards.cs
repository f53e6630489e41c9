using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The lines that keep an agent from starting without its secrets or its backups. They are added last, so that no
/// template or override removes them. Consul itself refuses to start without its certificates.
/// </summary>
/// <param name="SecretsFile">The file without which the agent must not start. Null if it needs none.</param>
/// <param name="Timer">The unit that schedules the backups. Null without backups.</param>
public sealed record StartGuards(string? SecretsFile, string? Timer)
{
    private const string Service = "Service";
    private const string TestFile = "/usr/bin/test -s ";
    private const string BackupTimer = "-backup.timer";
    private const string NeedsSecrets = "Without this file, the agent would start without its gossip key and tokens.";

    /// <summary>
    /// Whether the line of a systemd unit is one of these, or belongs to the <see cref="ApiWait"/>. A change of such a
    /// line needs no restart. <c>host/copy.sh</c> has the same list.
    /// </summary>
    public static bool IsGuard(IniLine line) =>
        line.Setting switch
        {
            ("ExecStartPre", var command) => command.StartsWith(TestFile, StringComparison.Ordinal)
                && command.Contains("/secrets.json", StringComparison.Ordinal),
            ("ExecStartPost", var command) => command.StartsWith(ApiWait.Program, StringComparison.Ordinal),
            ("TimeoutStartSec", "90s") => true,
            ("Wants", var unit) => unit.EndsWith(BackupTimer, StringComparison.Ordinal),
            _ => false,
        };

    /// <remarks>The boot script of a pool starts the agent only when it has its secrets.</remarks>
    internal static StartGuards FromAgent(Agent agent) =>
        new(
            agent.Pool is null && SecretSplit.HasSecretsFile(agent) ? AgentPaths.SecretsFile(agent) : null,
            agent.ActiveBackup is not null && HttpApi.FromAgent(agent) is not null
                ? agent.Install.Unit + BackupTimer
                : null
        );

    internal void AddToUnit(IniFile unit)
    {
        if (Timer is not null)
            unit.Append("Unit", [IniLine.CreateDirective("Unit", "Wants", Timer)]);
        if (SecretsFile is null || unit.Find(Service, "ExecStart") is not [var start, ..])
            return;
        // Unlike an Assert, a failed command is repeated, so the file may arrive later in the boot.
        var test = TestFile + Systemd.Argument(SecretsFile);
        IniLine[] lines =
        [
            IniLine.CreateComment(Service, NeedsSecrets),
            IniLine.CreateDirective(Service, "ExecStartPre", test),
        ];
        // The inventory's own commands come first, because they can fetch the file.
        if (unit.Find(Service, "ExecStartPre").Count > 0)
            unit.Append(Service, lines);
        else
            unit.InsertBefore(start, lines);
    }

    internal void AddToProgram(IniFile file, string section)
    {
        if (SecretsFile is null || file.Find(section, "command") is not [.., var command])
            return;
        // Unlike test, grep names a missing file in the log.
        var path = Supervisor.CommandWord(SecretsFile);
        var guarded = $"/bin/sh -c 'grep -q . \"$0\" && exec \"$@\"' {path} {command.Setting!.Value.Value}";
        var comment = IniLine.CreateComment(section, NeedsSecrets);
        file.Replace(section, "command", [comment, IniLine.CreateDirective(section, "command", guarded)]);
    }
}
