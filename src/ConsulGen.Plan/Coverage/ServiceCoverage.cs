using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Decides which changes of a service the plan judges: mostly those that only add something.</summary>
internal static class ServiceCoverage
{
    /// <param name="key">Its path is <c>services.ID.KEY</c>, where the ID can contain dots.</param>
    /// <param name="old">Null for a new agent.</param>
    public static bool IsJudged(KeyChange key, Agent agent, Agent? old)
    {
        var id = agent
            .Services.Concat(old?.Services ?? [])
            .Select(service => service.Id)
            .Where(one => key.Path.StartsWith($"services.{one}.", StringComparison.Ordinal))
            .MaxBy(one => one.Length);
        if (id is null)
            return false;
        var before = old?.Services.FirstOrDefault(service => service.Id == id)?.Definition;
        var after = agent.Services.FirstOrDefault(service => service.Id == id)?.Definition;
        // service-removed judges a removal.
        if (after is null || key.IsDerived)
            return true;
        var path = key.Path[$"services.{id}.".Length..]
            .Replace("connect.sidecar_service.", "", StringComparison.Ordinal)
            .Replace("checks.", "check.", StringComparison.Ordinal);
        if (RunsCommand(path, key.New))
            return false;
        if (path == "proxy.upstreams")
            return OnlyAddsLocalUpstreams(key);
        // Nothing depends on a new service yet.
        return before is null || IsEditJudged(path, key, before, after);
    }

    private static bool IsEditJudged(string path, KeyChange key, MapValue before, MapValue after)
    {
        var checks = AgentDefinitions.ChecksOf(after);
        // checks-start-critical judges a new check, and the deployment waits until it passes.
        if (path.Split('.')[0] is "check" or "checks" && IncludesAll(checks, AgentDefinitions.ChecksOf(before)))
            return true;
        // A check of the old port would hide that nothing listens on the new one.
        if (path == "port")
            return key.New is not null && checks.All(check => ValueComparison.AreEqual(check, MoveToNewPort(check)));
        var followsPort = key.Old is not null && ValueComparison.AreEqual(MoveToNewPort(key.Old), key.New);
        return followsPort || KeyCoverage.IsJudged("services." + path, key.New);

        Value MoveToNewPort(Value value) =>
            before.Number("port") is { } port
                ? value.ReplaceStrings(text => Regex.Replace(text, $@":{port}\b", $":{after.Number("port")}"))
                : value;
    }

    /// <summary>Whoever reaches the address of an upstream can call it with the service's identity.</summary>
    private static bool OnlyAddsLocalUpstreams(KeyChange key)
    {
        var upstreams = key.New.ListItems<MapValue>().ToList();
        return IncludesAll(upstreams, key.Old.ListItems<MapValue>())
            && upstreams.TrueForAll(upstream => Address.IsLoopback(upstream.Text("local_bind_address") ?? "127.0.0.1"));
    }

    private static bool IncludesAll(IEnumerable<MapValue> items, IEnumerable<MapValue> required) =>
        required.All(one => items.Any(item => ValueComparison.AreEqual(item, one)));

    private static bool RunsCommand(string path, Value? value) =>
        path == "check.args" || value.ListItems<MapValue>().Any(check => check["args"] is not null);
}
