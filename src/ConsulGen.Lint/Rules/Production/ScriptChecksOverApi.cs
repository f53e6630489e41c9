using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul's security model: "even with ACLs configured, script checks present a remote code execution threat".
/// </remarks>
internal sealed class ScriptChecksOverApi() : LintRule(isForProduction: true)
{
    public override void Check(Topology topology, Report report)
    {
        // The rule remote-script-checks reports the agents on which anyone in the network can register a check.
        var open = RemoteScriptChecks.FindOpenPaths(topology).Select(path => path.Agent.BundlePath).ToHashSet();
        var agents =
            from datacenter in topology.Datacenters
            from agent in datacenter.Agents
            where agent.Config.Flag("enable_script_checks") is true && !open.Contains(agent.BundlePath)
            select (agent, datacenter);
        foreach (var (agent, datacenter) in agents)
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
