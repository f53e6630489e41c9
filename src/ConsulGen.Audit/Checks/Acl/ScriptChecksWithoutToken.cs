using ConsulGen.Core.Consul;

namespace ConsulGen.Audit;

internal sealed class ScriptChecksWithoutToken : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, settings) in run.ReadEach(a => a.Settings))
        {
            if (settings["enable_script_checks"] != "true" || run.Read(agent.DefaultGrants, agent) is not { } own)
                continue;
            var grants = own.Count > 0 ? own : run.Read(datacenter.AnonymousGrants) ?? [];
            if (grants.Allowing().Any(g => g is { Kind: "service" or "node", Access: "write" }))
                run.Report(
                    "Anyone who can reach the agent's API can run commands on the host. `enable_script_checks` is on, "
                        + $"and the {(own.Count > 0 ? "default" : "anonymous")} token can register checks.",
                    "Replace `enable_script_checks` with `enable_local_script_checks: true`.",
                    agent
                );
        }
    }
}
