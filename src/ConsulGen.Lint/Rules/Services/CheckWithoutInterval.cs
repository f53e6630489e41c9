using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class CheckWithoutInterval : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var check in defined.Checks)
                Check(defined.Agent, check, report);
    }

    private static void Check(Agent agent, MapValue check, Report report)
    {
        if (FindProblem(check, agent) is not { } found)
            return;
        if (!DefinitionKeys.IsKnown(check, "check.", agent.Version))
            return;
        var (key, problem, help) = found;
        var place = key is null ? agent.SpanOfDefinition(check) : agent.SpanOfKey(check, key);
        report(place, $"The agent doesn't start, because {problem}.", help);
    }

    /// <summary>The problem, with the key to report; null if the check is fine.</summary>
    private static (string? Key, string Problem, string Help)? FindProblem(MapValue check, Agent agent)
    {
        // Another rule reports text that is not a duration. The value of a secret is unknown.
        if (Seconds(check, "interval") is not { } interval || Seconds(check, "ttl") is not { } ttl)
            return null;
        var type = DefinitionKeys.FindCheckType(check);
        var isAlias = DefinitionKeys.IsSet(check, "alias_node") || DefinitionKeys.IsSet(check, "alias_service");
        if (interval > 0 && ttl > 0)
            return (
                "ttl",
                "this check has both an `interval` and a `ttl`, but needs exactly one of them",
                type is null ? "Remove `interval`." : "Remove `ttl`."
            );
        if (isAlias && type is not null)
            return (type, $"this check has both an alias and `{type}`", "Use two checks.");
        if (isAlias && ttl > 0)
            return ("ttl", "this check has both an alias and a `ttl`", "Remove `ttl`.");
        if (type is not null && interval <= 0)
            return (
                check["interval"] is null ? type : "interval",
                $"this `{type}` check has no interval",
                "Add an interval, such as `interval: 10s`."
            );
        if (type is null && !isAlias && ttl <= 0)
            return (
                null,
                "this check has neither a `ttl` nor anything to run",
                $"Add a `ttl`. Or add an `interval` and one of these keys: {KnownTypes(agent)}."
            );
        return null;
    }

    private static string KnownTypes(Agent agent) =>
        string.Join(
            ", ",
            DefinitionKeys
                .CheckTypes.Where(t => AgentKeys.Instance.Find("check." + t)?.IsKnownTo(agent.Version) is true)
                .Order(StringComparer.Ordinal)
        );

    /// <summary>0 if the duration is not set, null if it is unknown.</summary>
    private static double? Seconds(MapValue check, string key) =>
        check[key] switch
        {
            null => 0,
            ScalarValue { Kind: ScalarKind.String, Text: "" } => 0,
            ScalarValue { Kind: ScalarKind.String } value => GoDuration.Seconds(value.Text),
            _ => null,
        };
}
