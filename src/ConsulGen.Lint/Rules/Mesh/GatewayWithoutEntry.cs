namespace ConsulGen.Lint;

/// <summary>
/// Reports nothing if the inventory has no configuration entries. Then something else writes them.
/// </summary>
internal sealed class GatewayWithoutEntry()
    : MeshRule("gateway-without-entry", Severity.Warning, "A gateway has no configuration entry")
{
    private static readonly ImmutableArray<string> Kinds = ["ingress-gateway", "terminating-gateway", "api-gateway"];

    protected override void CheckMesh(Topology topology, Report report)
    {
        var entries = WrittenEntry
            .In(topology)
            .Select(e => (e.Fields.Kind, Name: e.Fields.Text("name").ToLowerInvariant()))
            .ToHashSet();
        if (entries.Count == 0)
            return;
        foreach (var defined in topology.Definitions)
            foreach (var gateway in defined.Services)
                if (
                    gateway.Text("kind") is { } kind
                    && Kinds.Contains(kind)
                    && (gateway.Text("name") ?? gateway.Text("id")) is { } name
                    && entries.Add((kind, name.ToLowerInvariant()))
                )
                    report(
                        gateway.Span.PlaceOr(defined.Agent),
                        $"The gateway `{TruncatedText.Truncate(name)}` forwards nothing, because it has no "
                            + $"configuration entry.",
                        $"Add an entry with `kind: {kind}` and `name: {TruncatedText.Truncate(name)}` to "
                            + $"`config_entries`."
                    );
    }
}
