using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class MisspelledDirective : LintRule
{
    private static readonly string[] Sections = ["Install", "Service", "Unit"];

    public override void Check(Topology topology, Report report)
    {
        var directives =
            from unit in topology.Agents.Select(agent => agent.Systemd).Distinct()
            from section in Sections
            from directive in unit.Map(section).Entries
            select (directive.Key, directive.KeySpan);
        foreach (var (name, span) in directives.Distinct())
            if (DirectiveProblem.FindInSystemdName(name) is { } problem)
                report(span, problem.Message, problem.Help, condition: "systemd");

        // The schema check reports malformed names. With null, a name removes a line of a team's template.
        var options =
            from program in topology.Agents.Select(agent => agent.Supervisor).Distinct()
            from option in program.Without("conf_dir").Entries
            where option.Key.Length > 0 && option.Key.All(c => char.IsAsciiLetterLower(c) || c == '_')
            where option.Value is not ScalarValue { Kind: ScalarKind.Null }
            select (option.Key, option.KeySpan);
        foreach (var (name, span) in options.Distinct())
            if (DirectiveProblem.FindInSupervisorName(name) is { } problem)
                report(span, problem.Message, problem.Help, condition: "supervisor");
    }
}
