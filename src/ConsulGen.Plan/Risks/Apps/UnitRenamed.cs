using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports the names and paths that change with <c>consul.unit</c>, and that other programs use.</summary>
internal sealed class UnitRenamed : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["consul.unit"];

    protected override bool ClearsAddedHosts => true;

    public override void Check(TopologyChange change, Report report)
    {
        var renamed = change.Pairs.Agents.FindKept((old, next) => old.Install.Unit != next.Install.Unit);
        foreach (var agents in renamed.GroupBy(agent => (Old: agent.Old!.Install.Unit, New: agent.New!.Install.Unit)))
        {
            var names = agents.Select(agent => agent.Name).ToList();
            var moves = agents.SelectMany(agent => ListMoves(agent.Old!, agent.New!)).Distinct();
            var first = agents.First();
            report(
                Severity.Warning,
                (first.New!.Install.Source["unit"] ?? first.Old!.Install.Source["unit"])?.Span ?? first.New.Span,
                $"Programs on {HostNames.Short(names)} lose what has the unit's old name. "
                    + string.Join(' ', moves.Select(move => $"{move.What} `{move.Old}` becomes `{move.New}`.")),
                "Point your apps, units and scripts to the new names, and move your own drop-ins.",
                names
            );
        }
    }

    private static IEnumerable<(string What, string Old, string New)> ListMoves(Agent old, Agent next)
    {
        foreach (var app in next.Apps.Where(app => old.Apps.Any(earlier => earlier.Name == app.Name)))
            yield return Describe("The directory", app.DirectoryOn);
        if (next.Install.Systemd)
        {
            yield return Describe("The unit", agent => $"{agent.Install.Unit}.service");
            yield return Describe("The directory", agent => $"{agent.Install.UnitDir}/{agent.Install.Unit}.service.d");
        }
        else if (next.Install.Supervisor)
        {
            yield return Describe("The program", agent => agent.Install.Unit);
            if (next.Supervisor["stdout_logfile"] is null)
                yield return Describe("The log", agent => $"/var/log/{agent.Install.Unit}.log");
        }
        else
        {
            yield return Describe("The service", agent => agent.Install.Unit);
        }

        if (old.ActiveBackup is not null && next.ActiveBackup is not null)
            yield return Describe("The script", agent => agent.Install.BackupScript);

        (string, string, string) Describe(string what, Func<Agent, string> name) => (what, name(old), name(next));
    }
}
