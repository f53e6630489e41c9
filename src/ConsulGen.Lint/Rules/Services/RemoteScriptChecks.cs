using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Without a token, requests can do everything that no rule forbids. Tested with 1.10.11 and 1.18.2.</remarks>
internal sealed class RemoteScriptChecks : AgentRule
{
    private const string Local = "enable_local_script_checks";

    /// <summary>Finds a port at which anyone on the network can register a check. Null if there is none.</summary>
    public static string? FindOpenPort(Agent agent) =>
        agent.Acl.DeniesByDefault || agent.Config.At("http_config", "allow_write_http_from") is not null
            ? null
            : ((string[])["http", "https"]).FirstOrDefault(port => Listening.IsOpen(agent, port));

    protected override void Check(Agent agent, Report report)
    {
        if (agent.Config["enable_script_checks"] is not ScalarValue { Kind: ScalarKind.Boolean, Text: "true" } setting)
            return;
        if (FindOpenPort(agent) is not { } port)
            return;
        report(
            setting.Span.SpanOr(agent),
            $"Anyone who can reach the agent's {port.ToUpperInvariant()} port can run commands on the host, "
                + $"because `enable_script_checks` is on and "
                + $"{(agent.Acl.IsOn ? "ACLs allow everything by default" : "ACLs are off")}.",
            AgentKeys.Instance.Find(Local) is { } local && local.IsKnownTo(agent.Version)
                ? $"Replace `enable_script_checks` with `{Local}: true`. The agent then runs only commands from "
                    + $"its own configuration files."
                : "Set `client_addr: 127.0.0.1`, or turn on ACLs with `default_policy: deny`."
        );
    }
}
