using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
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
                if (DefinitionKeys.IsSet(check, "args") && ForbidsScripts(defined.Agent))
                    ReportCheck(defined.Agent, check, report);
    }

    private static bool ForbidsScripts(Agent agent) => IsOff(agent.Config[Local]) && IsOff(agent.Config[Remote]);

    private static void ReportCheck(Agent agent, MapValue check, Report report)
    {
        var hasLocalKey = AgentKeys.Instance.Find(Local)?.IsKnownTo(agent.Version) is true;
        report(
            agent.SpanOfKey(check, "args"),
            "The agent doesn't start, because this check runs a command, but script checks are disabled.",
            hasLocalKey
                ? $"Set `agent.{Local}: true`."
                : $"Set `agent.{Remote}: true`. Keep the HTTP API on 127.0.0.1, because it can then run commands."
        );
    }

    private static bool IsOff(Value? value) =>
        value is null or ScalarValue { Kind: ScalarKind.Null }
        || value is ScalarValue { Kind: ScalarKind.Boolean, Text: "false" };
}
