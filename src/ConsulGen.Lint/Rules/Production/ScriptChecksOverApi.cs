using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul's security model: "even with ACLs configured, script checks present a remote code execution threat".
/// </remarks>
internal sealed class ScriptChecksOverApi() : LintRule(isForProduction: true)
{
    public override void Check(Topology topology, Report report)
    {
        var agents = topology.Agents.Where(a => a.Config.Flag("enable_script_checks") is true);
        // The rule remote-script-checks reports the agents on which anyone in the network can register a check.
        foreach (var agent in agents.Where(a => RemoteScriptChecks.FindOpenPort(a) is null))
            report(
                agent.SpanOf(agent.Config["enable_script_checks"]),
                $"{(agent.Acl.DeniesByDefault ? "Each token" : "Each local user")} that can register a service or a "
                    + $"check can run commands on the host, because `enable_script_checks` is on.",
                "Move script checks that applications register into the agent's files. Then replace "
                    + "`enable_script_checks` with `enable_local_script_checks: true`."
            );
    }
}
