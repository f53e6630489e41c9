using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports a service whose health check no longer matches its address or its port.</summary>
internal sealed partial class CheckMismatched : RiskRule
{
    private static readonly string[] TargetKeys = ["http", "tcp", "udp", "grpc", "h2ping"];

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["services.check", "services.port"];

    public override bool Judges(Difference difference, TopologyChange change)
    {
        if (difference is not { OldOwner: { } old, NewOwner: { } next })
            return false;
        var checks = AgentDefinitions.ChecksOf(next);
        // The deployment waits for the checks, so it notices a port on which nothing listens.
        if (difference.Key == "services.port")
            return checks.Any(ChecksOwnPort) && !MayBeOtherProgram(difference, change);
        return difference switch
        {
            // protection-removed reports a service with fewer checks.
            { Key: "services.check", New: null } => checks.Length < AgentDefinitions.ChecksOf(old).Length,
            // Only the application knows whether it has a URL.
            { Key: "services.check", New: MapValue added } => added["tcp"] is not null && ChecksOwnPort(added),
            { Key: "services.check.tcp", Old: null } => ChecksOwnPort(MapValue.Derived(("tcp", difference.New!))),
            { Old: { } before } => ValueComparison.AreEqual(MoveToNewPort(before), difference.New),
            _ => false,
        };

        bool ChecksOwnPort(MapValue check) => ParseTarget(check) is { } target && target.Port == next.Number("port");

        Value MoveToNewPort(Value value) =>
            old.Number("port") is { } port
                ? value.ReplaceStrings(text => Regex.Replace(text, $@":{port}\b", $":{next.Number("port")}"))
                : value;
    }

    public override void Check(TopologyChange change, Report report)
    {
        var mismatches =
            from difference in change.Differences
            where difference.KeyPath.Names is ["services", "address" or "check" or "port", ..]
            where difference.NewOwner is not null
            let problem = DescribeMismatch(difference)
            where problem is not null
            let user = new ConsulUser(UserKind.Service, difference.NewOwner!.Text("name") ?? "")
            group difference by (User: user, Problem: problem);
        foreach (var differences in mismatches)
        {
            var (user, problem) = differences.Key;
            report(
                Severity.Warning,
                differences.First().Span,
                $"{user.ToString().Capitalize()} {problem}. Either its instances fail the check, or "
                    + "callers get instances that don't answer.",
                "Let the check connect to its own instance, such as with `${address}:${port}`.",
                differences.Select(difference => difference.NewHost?.Name ?? difference.Name),
                users: [user]
            );
        }
    }

    /// <summary>Whether an instance is added on a host of its own, with a port that no running one gets.</summary>
    private static bool MayBeOtherProgram(Difference port, TopologyChange change)
    {
        if (port.Relation != Relation.Addition)
            return false;
        var running = change.Pairs.Instances.Where(pair => pair.IsSuccession).Select(pair => pair.New!);
        return !running
            .Where(instance => instance.Name == port.NewOwner!.Text("name"))
            .Any(instance => instance.Port == port.NewOwner!.Number("port") || instance.Agent == port.NewHost);
    }

    private static string? DescribeMismatch(Difference difference)
    {
        var old = difference.OldOwner;
        var next = difference.NewOwner!;
        var agent = difference.NewHost as Agent;
        var before = ListTargets(old ?? MapValue.Empty);
        var after = ListTargets(next);
        if (next.Number("port") is not { } port)
            return old?["port"] is null || after.Count == 0 ? null : "loses its port, although its check has one";
        if (before.Count > 0 && AgentDefinitions.ChecksOf(next) is [var only] && only["ttl"] is not null)
            return "has only a TTL check, which its application must now update";
        if (IsOnLoopback(next) && old is not null && !IsOnLoopback(old) && before.Count > 0)
            return "gets a loopback address, which leads each caller to its own host";

        // A service can offer its health on a port of its own, so only a check that has left the service counts.
        var oldPort = old?.Number("port");
        var hasLeft = before.Exists(target => target.Port == oldPort) && !after.Exists(target => target.Port == port);
        var neighbors = (agent?.AllServices ?? []).Select(service => service.Definition.Number("port"));
        foreach (var target in after.Where(target => target.Port != port))
            if (hasLeft || target.Port == oldPort || IsCopied(target))
                return $"has the port {port}, but its check connects to port {target.Port}";

        var elsewhere = after.Find(target => IsElsewhere(target, next, agent));
        var wasElsewhere = old is null || before.Exists(target => IsElsewhere(target, old, difference.OldHost));
        if (elsewhere is not null && !wasElsewhere)
            return $"has a check that connects to another address, {elsewhere.Host}";
        return null;

        // The only check of a new service was probably copied if it uses the port of another service on the host.
        bool IsCopied(Target target) => old is null && after.Count == 1 && neighbors.Contains(target.Port);

        static bool IsOnLoopback(MapValue service) => Address.IsLoopback(service.Text("address") ?? "");

        // An external service has no host. The agent that checks it runs on another machine.
        static bool IsElsewhere(Target target, MapValue service, Host? host)
        {
            if (target.Host == "localhost" || Address.IsLoopback(target.Host))
                return host is null;
            return Address.IsIP(target.Host) && target.Host != (service.Text("address") ?? host?.Address);
        }
    }

    private static List<Target> ListTargets(MapValue service) =>
        [.. AgentDefinitions.ChecksOf(service).Select(ParseTarget).OfType<Target>()];

    /// <summary>Null for a check that doesn't connect to anything.</summary>
    private static Target? ParseTarget(MapValue check)
    {
        if (TargetKeys.Select(check.Text).FirstOrDefault(text => text is not null) is not { } text)
            return null;
        var groups = Endpoint().Match(text).Groups;
        if (!int.TryParse(groups["port"].Value, CultureInfo.InvariantCulture, out var port))
            port = text.StartsWith("https:", StringComparison.Ordinal) ? 443 : 80;
        return new Target(Address.Canonical(groups["host"].Value), port);
    }

    [GeneratedRegex(@"^(\w+://)?([^/@]*@)?(\[(?<host>[^\]]*)\]|(?<host>[^:/]*))(:(?<port>[0-9]+))?")]
    private static partial Regex Endpoint();

    private sealed record Target(string Host, int Port);
}
