using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>A configuration entry that is written to the running cluster.</summary>
/// <param name="Name">Empty if it has none.</param>
/// <param name="Body">In the user's spelling, with kind and name.</param>
/// <param name="Datacenter">The one that defines it for itself. Null if it is for all.</param>
public sealed record ConfigEntry(string Kind, string Name, MapValue Body, string? Datacenter = null)
{
    /// <summary>Identifies it in a cluster. Consul ignores the case of names.</summary>
    public string Id => $"{Kind}/{Name.ToLowerInvariant()}{string.Concat(Tenancy.Options(Body))}";

    /// <summary>Its <see cref="Body"/> with one spelling for each key. The values keep their positions.</summary>
    public MapValue Normalize() => EntryKeys.Instance.Normalize(Body, Kind + ".");

    /// <summary>
    /// The order in which entries must be written, from 1 to 7. Each kind follows the kinds that it can name.
    /// </summary>
    /// <remarks>
    /// Consul accepts an API gateway whose certificate is missing, and then closes all of its listeners (1.22.7). It
    /// rejects an entry that needs another one of the same kind, and the engine then repeats the write.
    /// </remarks>
    public int Order =>
        Kind switch
        {
            "proxy-defaults" or "mesh" => 1,
            "file-system-certificate" or "inline-certificate" or "jwt-provider" or "sameness-group" => 1,
            "service-defaults" => 2,
            "service-resolver" => 3,
            "service-splitter" => 4,
            "service-router" => 5,
            "http-route" or "tcp-route" => 7,
            _ => 6,
        };

    /// <summary>The entries in <c>config_entries.bootstrap</c> of servers. A shared list counts once.</summary>
    public static IEnumerable<ConfigEntry> FindBootstrapped(IEnumerable<Datacenter> datacenters) =>
        datacenters
            .SelectMany(d => d.Servers)
            .Select(s => s.BootstrapEntries)
            .OfType<ListValue>()
            .Distinct<ListValue>(ReferenceEqualityComparer.Instance)
            .SelectMany(list => list.Items.OfType<MapValue>())
            .Select(body => new ConfigEntry(EntryKeys.Text(body, "kind"), EntryKeys.Text(body, "name"), body));
}
