using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/checks/check.go sends the method unchanged. Methods are case-sensitive: RFC 9110, 9.1.</remarks>
internal sealed class CheckMethodCase : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var check in defined.Checks.Where(check => check["http"] is not null))
                if (check["method"].AsLiteral() is { } method && method.Text.Any(char.IsAsciiLetterLower))
                    report(
                        defined.Agent.SpanOf(method),
                        $"Most servers reject the method `{method.Text.Truncate()}`, so this check probably fails.",
                        $"Write `{method.Text.Truncate().ToUpperInvariant()}`."
                    );
    }
}
