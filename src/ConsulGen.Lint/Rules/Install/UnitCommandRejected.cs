using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 8717.</remarks>
internal sealed class UnitCommandRejected : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        var service = agent.Systemd.Map("Service");
        if (service["ExecReload"] is not ScalarValue reload || !agent.Install.Systemd)
            return;
        var defaultsWork = !agent.Acl.DeniesByDefault && !agent.Ports.Http.IsOff;
        // The unit's variables can contain the token and the address.
        var hasVariables = AgentVariable.ListAll(agent).Any() || AgentVariable.HasFile(agent);
        if (defaultsWork || hasVariables)
            return;
        var callsConsul = reload.Text.Contains("consul reload", StringComparison.Ordinal);
        var passesToken = reload.Text.Contains("-token", StringComparison.Ordinal);
        if (!callsConsul || passesToken)
            return;
        report(
            agent.SpanOf(reload),
            $"`systemctl reload` fails, because `consul reload` has no "
                + $"{(agent.Acl.DeniesByDefault ? "ACL token" : "plain HTTP API to connect to")}.",
            "Remove `ExecReload`. By default, systemd reloads the agent with a signal."
        );
    }
}
