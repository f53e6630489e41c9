using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidWatch : LintRule
{
    /// <summary>The keys of each type. Tested with 1.1.0, 1.6.5, 1.8.4 and 1.10.11.</summary>
    private static readonly ImmutableArray<(string Type, string? Needs, ImmutableArray<string> Takes)> Types =
    [
        ("agent_service", null, ["service_id"]),
        ("checks", null, ["service", "state"]),
        ("event", null, ["name"]),
        ("key", "key", []),
        ("keyprefix", "prefix", []),
        ("nodes", null, []),
        ("service", "service", ["passingonly", "tag"]),
        ("services", null, []),
    ];

    private static readonly ImmutableArray<string> CommonKeys =
    [
        "args",
        "datacenter",
        "handler",
        "handler_type",
        "http_handler_config",
        "stale",
        "token",
        "type",
    ];

    /// <summary>Keys of Enterprise and of Consul 1.11 and later, which are accepted there for all types.</summary>
    private static readonly ImmutableArray<string> NewerKeys =
        ["filter", "namespace", "partition", "peer", "token_file"];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctAgents)
            if (agent.WatchesSetting is { } watches)
            {
                if (agent.Ports.Http.IsOff && agent.Ports.Https.IsOff)
                    report(
                        agent.SpanOf(watches),
                        "The agent doesn't start, because it has watches, but its HTTP API is disabled.",
                        "Set `ports.http` or `ports.https`, or remove the watches.",
                        condition: "no-api"
                    );
                foreach (var watch in agent.Watches)
                    Check(agent, watch.Definition, report);
            }
    }

    private static void Check(Agent agent, MapValue watch, Report report)
    {
        var known = Types
            .Where(t => t.Type != "agent_service" || agent.Version.Has(Feature.AgentServiceWatch))
            .ToList();
        if (!DefinitionKeys.IsSet(watch, "type"))
        {
            ReportAt(null, "has no `type`", $"Set `type` to one of {string.Join(", ", known.Select(t => t.Type))}.");
            return;
        }

        if (watch["type"] is not ScalarValue { Text: var word })
            return;
        if (known.FirstOrDefault(t => t.Type == word) is not { Type: not null } type)
        {
            ReportAt(
                "type",
                $"has the unknown type `{word.Truncate()}`",
                Suggestion.Ask(word, known.Select(t => t.Type))
                    ?? $"Use one of {string.Join(", ", known.Select(t => t.Type))}."
            );
            return;
        }

        if (type.Needs is { } needed && !DefinitionKeys.IsSet(watch, needed))
            ReportAt(null, $"has the type `{word}`, but no `{needed}`", $"Add `{needed}`.");
        if (word == "checks" && DefinitionKeys.IsSet(watch, "service") && DefinitionKeys.IsSet(watch, "state"))
            ReportAt("state", "has both a `service` and a `state`", "Remove one of them.");
        foreach (var entry in watch.Entries.Where(e => !IsKnown(agent, e.Key, type)))
            ReportAt(
                entry.Key,
                $"has `{entry.Key.Truncate()}`, which doesn't work with the type `{word}`",
                Suggestion.Ask(entry.Key, [.. CommonKeys, .. type.Takes]) ?? $"Remove `{entry.Key.Truncate()}`."
            );
        CheckHandler(agent, watch, ReportAt);
        CheckTypes(watch, ReportAt);
        CheckValues(agent, watch, report);

        void ReportAt(string? key, string problem, string help) =>
            report(
                ((key is null ? watch.Span : watch.Find(key)?.KeySpan) ?? SourceSpan.None).SpanOr(agent),
                $"The agent doesn't start, because this watch {problem}.",
                help,
                condition: "definition"
            );
    }

    /// <remarks>api/watch/watch.go converts no types. Tried with 1.7.3 and 1.21.4.</remarks>
    private static void CheckTypes(MapValue watch, Action<string?, string, string> reportProblem)
    {
        const string Http = "http_handler_config";
        foreach (var key in (ReadOnlySpan<string>)["passingonly", "stale"])
            if (watch[key] is ScalarValue { Kind: not ScalarKind.Boolean })
                reportProblem(key, $"has a `{key}` that is not a boolean", "Write `true` or `false`, without quotes.");
        if (watch.Text("handler_type") != "http")
            return;
        if (watch.Map(Http).Map("header").Entries.Any(e => e.Value is not ListValue))
            reportProblem(Http, "has a header whose value is not a list", "Write `header: { NAME: [VALUE] }`.");
        if (watch.Map(Http)["timeout"] is ScalarValue timeout && GoDuration.Seconds(timeout.Text) is null)
            reportProblem(Http, "has a `timeout` that is not a duration", "Write it with a unit, such as `10s`.");
    }

    /// <summary>Values with which the agent starts, but the watch fails. Tried with 1.21.4.</summary>
    private static void CheckValues(Agent agent, MapValue watch, Report report)
    {
        if (watch.Text("state") is not (null or "" or "any" or "passing" or "warning" or "critical"))
            report(
                agent.SpanOf(watch["state"]),
                "This watch never runs, because checks have no such state.",
                "Use `critical`, `warning`, `passing` or `any`.",
                condition: "state"
            );
        var url = watch.At("http_handler_config", "path").AsLiteral();
        if (url is not null && !url.Text.Contains("://", StringComparison.Ordinal))
            report(
                agent.SpanOf(url),
                "This watch always fails, because `path` must be a whole URL.",
                "Begin it with `http://` or `https://` and the host.",
                condition: "path"
            );
    }

    private static bool IsKnown(
        Agent agent,
        string key,
        (string Type, string? Needs, ImmutableArray<string> Takes) type
    )
    {
        if (CommonKeys.Contains(key) || KeyPlaceholder.IsIn(key))
            return true;
        if (key == type.Needs || type.Takes.Contains(key))
            return true;
        return NewerKeys.Contains(key) && (agent.Version.IsEnterprise || agent.Version.Has(Feature.PartitionInWatches));
    }

    private static void CheckHandler(Agent agent, MapValue watch, Action<string?, string, string> reportProblem)
    {
        var type = watch.Text("handler_type");
        if (type is null or "" or "script")
            CheckScript(agent, watch, reportProblem);
        else if (type == "http")
            CheckHttpHandler(watch, reportProblem);
        else
            reportProblem(
                "handler_type",
                $"has the unknown handler type `{type.Truncate()}`",
                "Use `http` or `script`."
            );
    }

    private static void CheckHttpHandler(MapValue watch, Action<string?, string, string> reportProblem)
    {
        if (watch["http_handler_config"] is null)
            reportProblem(
                "handler_type",
                "has the handler type `http`, but no `http_handler_config`",
                "Add `http_handler_config: { path: \"http://…\" }`."
            );
        else if (watch["http_handler_config"] is MapValue call && !DefinitionKeys.IsSet(call, "path"))
            reportProblem("http_handler_config", "has no `path` in `http_handler_config`", "Set `path` to the URL.");
    }

    private static void CheckScript(Agent agent, MapValue watch, Action<string?, string, string> reportProblem)
    {
        var hasArgs = watch["args"] is not null;
        var hasHandler = DefinitionKeys.IsSet(watch, "handler");
        var argsAreNoList = hasArgs && watch["args"] is not ListValue { Items.IsEmpty: false };
        if (!hasArgs && !hasHandler)
            reportProblem(null, "has nothing to run", "Add a command, such as `args: [/opt/reload.sh]`.");
        else if (hasArgs && hasHandler)
            reportProblem("handler", "has both `args` and `handler`", "Remove `handler`, which is deprecated.");
        // 1.8.4 and 1.10.11 accept `args` that aren't a list.
        else if (argsAreNoList && !agent.Version.Has(Feature.WatchArgsUnchecked))
            reportProblem("args", "has `args` that are not a list", "Write a list, such as `args: [/opt/reload.sh]`.");
    }
}
