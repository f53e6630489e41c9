using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Divides an agent's configuration into the part in the bundle and the part with secrets, which install.sh writes to
/// <c>secrets.json</c> on the host. Consul merges maps of several files, but appends lists. So a list or service with a
/// secret moves as a whole.
/// </summary>
internal static class SecretSplit
{
    /// <summary>The part of the configuration and the services that contain secrets.</summary>
    public static MapValue SecretsOf(Agent agent)
    {
        var hidden = SecretPart(agent.Config) as MapValue ?? MapValue.Empty;
        if (!HasSecretService(agent))
            return hidden;
        var before = hidden["services"] is ListValue list ? list.Items : [];
        var secretServices = agent.Services.Select(s => s.Definition).Where(d => d.HoldsSecret);
        return Merge.Maps(hidden, MapValue.Derived(("services", new ListValue([.. before, .. secretServices]))));
    }

    /// <summary>Whether the agent gets a <c>secrets.json</c>. It doesn't for values that the inventory has.</summary>
    public static bool HasSecretsFile(Agent agent) =>
        (agent.Config.HoldsSecret || HasSecretService(agent))
        && (
            agent.Secrets.Values.All(secret => secret.Source != SecretSource.Literal)
            || SecretValue.NamesIn(SecretsOf(agent)).Any(name => agent.Secrets[name].Source != SecretSource.Literal)
        );

    public static bool HasSecretService(Agent agent) => agent.Services.Any(s => s.Definition.HoldsSecret);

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

    /// <summary>Without secrets, and without maps that had nothing else.</summary>
    public static MapValue WithoutSecrets(MapValue map)
    {
        if (!map.HoldsSecret)
            return map;
        var kept = ImmutableArray.CreateBuilder<Entry>(map.Entries.Length);
        foreach (var entry in map.Entries)
            if (!entry.Value.HoldsSecret)
                kept.Add(entry);
            else if (entry.Value is MapValue inner && WithoutSecrets(inner) is { IsEmpty: false } rest)
                kept.Add(entry with { Value = rest });
        return MapValue.Sorted(kept.DrainToImmutable(), map.Origin);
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
