using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// Consul doesn't validate these values: agent/checks/check.go and grpc.go. Tested with 1.10.11 and 1.18.2.
/// </remarks>
internal sealed class InvalidCheckTarget : LintRule
{
    private static readonly ImmutableArray<string> Sockets = ["tcp", "udp", "h2ping", "grpc"];

    private static readonly ImmutableArray<string> Targets = ["http", .. Sockets];

    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            if (defined.Checks.Any(c => FindServiceTarget(c) is not null))
                foreach (var service in defined.Services)
                    CheckOwnName(defined.Agent, service, report);
        foreach (var defined in topology.Definitions)
            foreach (var check in defined.Checks)
                CheckTargets(defined.Agent, check, report);
    }

    private static void CheckTargets(Agent agent, MapValue check, Report report)
    {
        if (FindLiteral(check, "http") is { } url)
        {
            if (HostOf(url.Text).Split('?')[0] is "" or [':', ..] && !DialsOwnMachine(url.Text))
                ReportFailure(
                    url,
                    "has no host",
                    $"Write `{(url.Text.StartsWith("https:", StringComparison.Ordinal) ? "https" : "http")}://"
                        + $"${{address}}{FormatPortAndPath(url.Text).Truncate()}`.",
                    "Add the host's address to the URL."
                );
            else if (!url.Text.Contains("://", StringComparison.Ordinal))
                ReportFailure(
                    url,
                    "doesn't begin with `http://` or `https://`",
                    $"Write `http://{url.Text.Truncate()}`, or use `https://`."
                );
        }

        foreach (var key in Targets)
            if (FindLiteral(check, key) is { } target && IsUnexpanded(target.Text))
                ReportFailure(
                    target,
                    "contains a template or variable, which Consul doesn't expand in checks",
                    "Write `${address}`, which ConsulGen replaces with the host's address.",
                    "Write the host's address."
                );
        foreach (var key in Sockets)
            if (FindLiteral(check, key) is { } target && FindProblem(key, target.Text) is { } found)
                ReportFailure(target, found.Problem, found.Help);

        void ReportFailure(ScalarValue value, string problem, string help, string? fileHelp = null) =>
            report(
                agent.SpanOf(value),
                $"This check always fails, because `{value.Text.Truncate()}` {problem}.",
                help,
                fileHelp: fileHelp,
                condition: "target"
            );
    }

    /// <summary>Go's client takes <c>http://:80/</c> for the local machine (<c>net.Dial</c>).</summary>
    private static bool DialsOwnMachine(string url) => url.Contains("://:", StringComparison.Ordinal);

    /// <summary>What follows the host in a URL that has none. Without a port, it gets an example.</summary>
    private static string FormatPortAndPath(string url) =>
        url.Split("://", 2)[^1] is [':', ..] rest ? rest : ":PORT" + url.Split("://", 2)[^1];

    /// <summary>The check's target, if it can be the DNS name of a service.</summary>
    private static ScalarValue? FindServiceTarget(MapValue check) =>
        (FindLiteral(check, "http") ?? FindLiteral(check, "tcp")) is { } target
        && target.Text.Contains(".service.", StringComparison.Ordinal)
            ? target
            : null;

    /// <summary>
    /// Reports a check that calls its own service by its DNS name. Checks start as critical, and DNS returns only
    /// instances without critical checks.
    /// </summary>
    private static void CheckOwnName(Agent agent, MapValue service, Report report)
    {
        foreach (var check in AgentDefinitions.ChecksOf(service))
        {
            if (FindServiceTarget(check) is not { } target || check["status"] is not null)
                continue;
            var host = HostOf(target.Text).Split(':')[0];
            if (DnsService.IsNameOf(service, agent, host))
                report(
                    agent.SpanOf(target),
                    "This check never passes. It calls its own service by name, but DNS finds only healthy instances.",
                    "Write `${address}` or `localhost` instead of the service's name.",
                    fileHelp: "Write the host's address or `localhost` instead of the service's name.",
                    condition: "own-service"
                );
        }
    }

    private static (string Problem, string Help)? FindProblem(string key, string target)
    {
        var hasScheme = target.Contains("://", StringComparison.Ordinal);
        var isSocket = target.StartsWith("unix:", StringComparison.Ordinal);
        var hasOtherScheme = hasScheme && !target.StartsWith("http", StringComparison.Ordinal);
        // gRPC also allows sockets, and schemes of its own resolvers.
        if (key == "grpc" && (isSocket || hasOtherScheme))
            return null;
        if (key == "grpc" && !hasScheme && target.EndsWith("/grpc.health.v1.Health/Check", StringComparison.Ordinal))
            return (
                "ends with a method, which Consul uses as the name of the service to check",
                $"Write `{target.Split('/')[0]}`. Consul calls this method anyway."
            );
        return DialAddress.FindProblem(hasScheme ? target : target.Split('/')[0]);
    }

    /// <summary>
    /// Whether the host of a target is a template or a variable. The rest is ignored, because paths and passwords can
    /// contain any character.
    /// </summary>
    private static bool IsUnexpanded(string target)
    {
        if (!target.AsSpan().ContainsAny('{', '$'))
            return false;
        var host = HostOf(target);
        return host.StartsWith("{{", StringComparison.Ordinal) || host.StartsWith('$');
    }

    /// <summary>The host of a URL or an address, with its port.</summary>
    private static string HostOf(string target) => target.Split("://", 2)[^1].Split('/')[0].Split('@')[^1];

    private static ScalarValue? FindLiteral(MapValue check, string key) =>
        check[key] is ScalarValue { Kind: ScalarKind.String, HasPlaceholders: false, Text.Length: > 0 } value
            ? value
            : null;
}
