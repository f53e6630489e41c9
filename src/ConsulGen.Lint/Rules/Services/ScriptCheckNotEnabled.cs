using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ScriptCheckNotEnabled : LintRule
{
    private const string Local = "enable_local_script_checks";

    private const string Remote = "enable_script_checks";

    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var check in defined.Checks)
                if (
                    DefinitionKeys.IsSet(check, "args")
                    && IsOff(defined.Agent.Config[Local])
                    && IsOff(defined.Agent.Config[Remote])
                )
                    ReportCheck(defined.Agent, check, report);
    }

    private static void ReportCheck(Agent agent, MapValue check, Report report)
    {
        var key = AgentKeys.Instance.Find(Local) is { } local && local.IsKnownTo(agent.Version) ? Local : Remote;
        report(
            (check.Find("args")?.KeySpan ?? SourceSpan.None).SpanOr(agent),
            $"The agent doesn't start, because this check runs a command, but script checks are disabled.",
            key == Local
                ? $"Set `{Local}: true`."
                : $"Set `{Remote}: true`. Keep the HTTP API on 127.0.0.1, because it can then run commands."
        );
    }

    private static bool IsOff(Value? value) =>
        value
            is null
                or ScalarValue { Kind: ScalarKind.Null }
                or ScalarValue { Kind: ScalarKind.Boolean, Text: "false" };
}
