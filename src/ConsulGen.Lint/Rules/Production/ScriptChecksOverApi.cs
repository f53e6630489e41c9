using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul's security model: "even with ACLs configured, script checks present a remote code execution threat".
/// </remarks>
internal sealed class ScriptChecksOverApi() : DatacenterRule(isForProduction: true)
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var agents = datacenter.Agents.Where(a => a.Config.Flag("enable_script_checks") is true);
        // The rule remote-script-checks reports the agents on which anyone in the network can register a check.
        foreach (var agent in agents.Where(a => RemoteScriptChecks.FindOpenWay(a, datacenter) is null))
            report(
                agent.SpanOf(agent.Config["enable_script_checks"]),
                $"Each {(AnonymousAccess.FromAgent(agent, datacenter).ControlsAgent ? "local user" : "token")} that "
                    + $"can register a service or a check can run commands on the host, because "
                    + $"`enable_script_checks` is on.",
                "Move script checks that applications register into the agent's files. Then replace "
                    + "`enable_script_checks` with `enable_local_script_checks: true`."
            );
    }
}
