using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Client certificates: github.com/hashicorp/consul issues 1986 and 2231.</remarks>
internal sealed class UiUnreachable : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
            if (agent is { Security.Ui: { } ui, Site: null } && FindObstacle(agent) is { } obstacle)
                report(
                    ui.Span,
                    $"Browsers on other machines can't open the web UI, because {obstacle.Reason}.",
                    obstacle.Help
                );
    }

    private static (string Reason, string Help)? FindObstacle(Agent agent)
    {
        var port = WebUi.PortOf(agent);
        if (agent.Ports[port].IsOff)
            return ("the agent has no HTTP API", "Remove the `-1` from `ports.http` or `ports.https`.");
        if (Listening.IsLocalOnly(agent, port))
            return (
                $"{port.ToUpperInvariant()} listens on {Listening.Describe(agent, port)}",
                $"Set `addresses.{port}` to `\"127.0.0.1 ${{address}}\"`. For a UI only on the host itself, use "
                    + $"`agent.ui_config.enabled` instead of `ui`."
            );
        if (port == "https" && agent.Tls.VerifyIncoming(TlsSettings.Https) is { } setting)
            return (
                $"`{setting.Key}` requires a client certificate",
                "Require certificates only for RPC, or install one in each browser."
            );
        return null;
    }
}
