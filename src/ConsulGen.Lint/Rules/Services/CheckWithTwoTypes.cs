using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/agent.go, <c>addCheck</c>.</remarks>
internal sealed class CheckWithTwoTypes : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var check in defined.Checks)
            {
                if (DefinitionKeys.FindCheckType(check) is not { } used)
                    continue;
                if (DefinitionKeys.FindCheckType(check, used) is { } ignored)
                    report(
                        defined.Agent.SpanOf(check[ignored]),
                        $"`{ignored}` has no effect, because this check also has `{used}`, and Consul runs only that.",
                        "Write a separate check for each of them, in the list `checks`. To drop an inherited one, set "
                            + "it to `null`."
                    );
            }
    }
}
