using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>One instance of a service in the <see cref="Catalog"/>. In a pool, it stands for all machines.</summary>
/// <param name="Definition">In Consul's keys. For an app's service, only what the inventory declares.</param>
public sealed record ServiceInstance(string Name, Agent Agent, MapValue Definition)
{
    /// <summary>The app that registers it. Null if the agent does.</summary>
    public App? App { get; init; }

    /// <summary>The service for which it is a sidecar. Null if it is no sidecar.</summary>
    public string? SidecarFor { get; init; }

    /// <summary>Whether it runs on a machine without an agent, so that its agent only registers it.</summary>
    public bool IsExternal { get; init; }

    /// <summary>Whether Consul derives it: from a server, or from the <c>sidecar_service</c> of a service.</summary>
    public bool IsDerived { get; init; }

    /// <summary>Whether it stands for the leader that the instances of an app elect. Any of them can be that.</summary>
    public bool IsElected { get; init; }

    /// <summary>Its ID on its agent.</summary>
    public string Id => Definition.Text("id") ?? Name;

    /// <summary>Its health checks, from <c>check</c>, <c>checks</c> and those of its agent that name it.</summary>
    public List<ServiceCheck> ListChecks() =>
        [.. ServiceCheck.FromService(Definition), .. ServiceCheck.FromAgent(Agent, serviceId: Id)];

    /// <summary>Its definition in one spelling: with an <c>id</c>, and with all checks in <c>checks</c>.</summary>
    /// <remarks>The values keep their positions.</remarks>
    public MapValue Normalize()
    {
        var ofAgent = ServiceCheck.FromAgent(Agent, Id).Select(check => check.Definition.Without("service_id"));
        var definition = Definition["id"] is null ? Definition.With("id", Id) : Definition;
        if (definition.At("connect", "sidecar_service") is MapValue sidecar)
        {
            var connect = definition.Map("connect").With("sidecar_service", CollectChecks(sidecar, []));
            definition = definition.With("connect", connect);
        }

        if (Agent.Services.FirstOrDefault(service => !service.IsManaged && service.Id == Id) is { } foreign)
            definition = definition.With("managed", foreign.Unmanaged!);
        return CollectChecks(definition, ofAgent);
    }

    public int? Port => Definition.Number("port");

    public IEnumerable<string> Tags => Definition["tags"].ListItems<ScalarValue>().Select(tag => tag.Text);

    /// <summary>Whether a program, or a machine of a pool, can give it other tags than <see cref="Tags"/>.</summary>
    public bool HasUnknownTags => Definition.Flag("enable_tag_override") is true || IsSetOnHost(Definition["tags"]);

    /// <summary>The position of its app or definition, or else of its host.</summary>
    public SourceSpan Span => App?.Span ?? (Definition.Span.Exists ? Definition.Span : Agent.Span);

    /// <summary>Whether it has a tag. Null if a program, or a machine of a pool, can add the tag.</summary>
    /// <param name="comparer">DNS and queries ignore case, but filters don't.</param>
    public bool? HasTag(string tag, StringComparer comparer)
    {
        if (Tags.Contains(tag, comparer))
            return true;
        return HasUnknownTags ? null : false;
    }

    /// <summary>Whether its <c>meta</c> has a value. Null if only the app or the host knows.</summary>
    public bool? HasMeta(string key, string value)
    {
        var actual = Definition.Map("meta")[key];
        return actual is null && App is not null ? null : Compare(actual, value);
    }

    /// <summary>Whether its <c>node_meta</c> has a value. Null if only the host knows.</summary>
    public bool? HasNodeMeta(string key, string value)
    {
        var actual = Agent.Config.Map("node_meta")[key];
        var isAddedByConsul = key.StartsWith("consul-", StringComparison.Ordinal);
        return actual is null && (isAddedByConsul || !Agent.IsManaged) ? null : Compare(actual, value);
    }

    private static MapValue CollectChecks(MapValue service, IEnumerable<MapValue> others)
    {
        ImmutableArray<Value> checks = [.. AgentDefinitions.ChecksOf(service), .. others];
        var rest = service.Without("check", "checks");
        return checks.IsEmpty ? rest : rest.With("checks", new ListValue(checks) { Origin = checks[0].Origin });
    }

    private bool? Compare(Value? actual, string expected) =>
        IsSetOnHost(actual) ? null : (actual as ScalarValue)?.Text == expected;

    private bool IsSetOnHost(Value? value) =>
        value is not null && (value.HoldsSecret || Agent.Pool?.FindStandIn(value) is not null);
}
