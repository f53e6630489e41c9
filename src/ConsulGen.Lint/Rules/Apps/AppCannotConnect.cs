using ConsulGen.Core.Bundles;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AppCannotConnect : LintRule
{
    private const string OpenHttp = "Open `ports.http` on these hosts, with `addresses.http: 127.0.0.1`.";

    /// <summary>If an app's file contains one of these words, it may tell the app to use TLS or a socket.</summary>
    private static readonly string[] SchemeWords = ["https", "ssl", "tls", "unix"];

    public override void Check(Topology topology, Report report)
    {
        var problems =
            from agent in topology.Agents
            from app in agent.Apps
            let obstacle = FindObstacle(agent, app, topology)
            where obstacle is not null
            group agent by (app.Span, app.Name, obstacle);
        foreach (var agents in problems)
        {
            var (span, app, obstacle) = agents.Key;
            report.ForHosts(
                agents,
                _ => span,
                hosts => $"{app} can't use the agent of {hosts.Names}, because {obstacle.Reason}.",
                obstacle.Help
            );
        }
    }

    private static Obstacle? FindObstacle(Agent agent, App app, Topology topology)
    {
        if (HttpApi.FromAgent(agent) is not { } api)
            return new Obstacle("it has no HTTP API");
        if (app.Preset == AppPreset.Envoy && !HasPlainGrpc(agent))
            return new Obstacle(
                "it has no gRPC port without TLS",
                "Remove `ports.grpc` and `addresses.grpc` for these hosts. `envoy` then sets them."
            );
        if (api.Client is not null)
            return new Obstacle("its API requires a client certificate");
        if (api.Socket is not null)
            return FindSocketObstacle(agent, app) ?? FindFileWithoutScheme(agent, app, api.Socket, topology);
        if (api.Address.Split("://") is ["https", var address])
            return FindHttpsObstacle(agent, app, api) ?? FindFileWithoutScheme(agent, app, address, topology);
        return null;
    }

    private static bool HasPlainGrpc(Agent agent) =>
        agent.Ports.Grpc.IsOpen && !(Listening.KnownBindsOf(agent, "grpc").IsEmpty && Listening.IsKnown(agent, "grpc"));

    private static Obstacle? FindSocketObstacle(Agent agent, App app)
    {
        if (app.Preset != AppPreset.Generic)
            return new Obstacle("its API has only a Unix socket");
        var sockets = agent.Config.Map("unix_sockets");
        var mayBeOwner = app.User == "root" || app.User == agent.Install.User || sockets["user"] is not null;
        // The inventory doesn't show the groups of the app's user, so a right of the group counts too.
        var digitsOfGroupAndOthers = (sockets.Text("mode") ?? "").TakeLast(2);
        var othersMayWrite = digitsOfGroupAndOthers.Any(digit => digit is '2' or '3' or '6' or '7');
        if (mayBeOwner || othersMayWrite)
            return null;
        return new Obstacle(
            $"its API has only a Unix socket, which the user {app.User} can't open",
            "Set the `mode` and `group` of `unix_sockets`, or add 127.0.0.1 to `addresses.http`."
        );
    }

    private static Obstacle? FindHttpsObstacle(Agent agent, App app, HttpApi api)
    {
        if (app.Preset.HttpsObstacle is { } reason)
            return new Obstacle($"its API has only HTTPS, and {reason}");
        if (api is { Ca: not null, CaIsDirectory: true })
            return new Obstacle("its API has only HTTPS, and an app needs a `ca_file` for that instead of a `ca_path`");
        // External certificates are no obstacle, because their CA file can contain the mesh's root. The rule
        // auto-encrypt-without-http warns about that case.
        if (api.Ca is null || agent.HasExternalCertificates)
            return null;
        return !agent.IsServer && agent.HasAutoEncryptPreset
            ? new Obstacle("its API has only a certificate from auto_encrypt, whose CA isn't in a file")
            : null;
    }

    /// <summary>
    /// Finds an app whose own files have the API's address without a scheme. Such an app connects with plain HTTP.
    /// </summary>
    private static Obstacle? FindFileWithoutScheme(Agent agent, App app, string address, Topology topology)
    {
        var ownFiles = AppFile.ListFor(agent, topology).Where(file => file.IsOwn && file.App == app);
        var ownText = string.Concat(ownFiles.Select(file => file.File.Content.Text));
        var namesScheme = SchemeWords.Any(word => ownText.Contains(word, StringComparison.OrdinalIgnoreCase));
        if (namesScheme || !ownText.Contains(address, StringComparison.Ordinal))
            return null;
        return new Obstacle(
            "its own files have the API's address without a scheme, and the API has no port for plain HTTP",
            "Use `api_url` or `api_scheme` in these files, or open `ports.http` with `addresses.http: 127.0.0.1`."
        );
    }

    /// <param name="Reason">Follows "because".</param>
    private sealed record Obstacle(string Reason, string Help = OpenHttp);
}
