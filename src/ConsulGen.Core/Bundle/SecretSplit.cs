namespace ConsulGen.Core;

/// <summary>
/// Divides an agent's configuration into the part in the bundle and the part with secrets, which install.sh writes to
/// <c>secrets.json</c> on the host. Consul merges maps of several files, but appends lists. So a list or service with a
/// secret moves as a whole.
/// </summary>
internal sealed record SecretSplit(MapValue Config, ImmutableArray<Service> Services, MapValue Secrets)
{
    public static SecretSplit Split(Agent agent)
    {
        if (!agent.Config.HoldsSecret && !agent.Services.Any(s => s.Definition.HoldsSecret))
            return new SecretSplit(agent.Config, agent.Services, MapValue.Empty);
        var hidden = SecretPart(agent.Config) as MapValue ?? MapValue.Empty;
        var open = agent.Services.Where(s => !s.Definition.HoldsSecret).ToImmutableArray();
        var closed = agent
            .Services.Where(s => s.Definition.HoldsSecret)
            .Select(Value (s) => s.Definition)
            .ToImmutableArray();
        if (closed.Length > 0)
        {
            var before = hidden["services"] is ListValue list ? list.Items : [];
            hidden = Merge.Maps(hidden, MapValue.Derived(("services", new ListValue([.. before, .. closed]))));
        }

        return new SecretSplit(OpenPart(agent.Config), open, hidden);
    }

    /// <summary>Replaces secrets whose value is in the inventory, because these are in the bundle anyway.</summary>
    public static Value Reveal(Value value, ImmutableSortedDictionary<string, SecretDefinition> secrets) =>
        value switch
        {
            SecretValue secret
                when secrets.GetValueOrDefault(secret.Name) is { Source: SecretSource.Literal } literal =>
                ScalarValue.From(literal.Text),
            ListValue list => new ListValue([.. list.Items.Select(i => Reveal(i, secrets))]) { Origin = list.Origin },
            MapValue map when map.HoldsSecret => map.Select(e => Reveal(e.Value, secrets)),
            _ => value,
        };

    private static MapValue OpenPart(MapValue map)
    {
        if (!map.HoldsSecret)
            return map;
        return MapValue.Sorted(
            map.Entries.Where(e => e.Value is MapValue || !e.Value.HoldsSecret)
                .Select(e => e.Value is MapValue inner ? e with { Value = OpenPart(inner) } : e)
                .Where(e => e.Value is not MapValue { IsEmpty: true } || !(map[e.Key] ?? e.Value).HoldsSecret),
            map.Origin
        );
    }

    private static Value? SecretPart(Value value)
    {
        if (!value.HoldsSecret)
            return null;
        if (value is not MapValue map)
            return value;
        return MapValue.Sorted(
            map.Entries.Where(e => e.Value.HoldsSecret).Select(e => e with { Value = SecretPart(e.Value) ?? e.Value }),
            map.Origin
        );
    }
}
