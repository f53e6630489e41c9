using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// The names are from <c>systemd --dump-configuration-items</c> of systemd 252, with later ones that resemble them.
/// </remarks>
internal sealed class MisspelledDirective : LintRule
{
    private static readonly string[] Sections = ["Install", "Service", "Unit"];

    private static string[] Known =>
        field ??= Resources
            .Text("systemd-directives.txt", typeof(MisspelledDirective).Assembly)
            .Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    public override void Check(Topology topology, Report report)
    {
        var directives =
            from unit in topology.Agents.Select(agent => agent.Systemd).Distinct()
            from section in Sections
            from directive in unit.Map(section).Entries
            where directive.Key.All(char.IsAsciiLetterOrDigit)
            select (directive.Key, directive.KeySpan);
        foreach (var (name, span) in directives.Distinct())
            if (!Known.Contains(name) && Suggestion.For(name, Known) is { } close && IsTypo(name, close))
                report(span, $"`{name}` is not a directive, so systemd ignores it.", $"Did you mean `{close}`?");
    }

    /// <summary>A wrong case counts as no edit, so that <c>LimitNoFile</c> is reported too.</summary>
    private static bool IsTypo(string name, string directive) =>
        Suggestion.IsTypo(name.ToUpperInvariant(), directive.ToUpperInvariant());
}
