namespace ConsulGen.Core;

/// <summary>
/// <c>cluster/&lt;datacenter&gt;/</c>: configuration entries and external services as JSON for Consul's API. Their
/// metadata contain a hash, so that the playbook writes only changed ones.
/// </summary>
internal sealed class ClusterEmitter : ITopologyEmitter
{
    /// <summary>The key in the metadata. Its value starts with the bundle's name.</summary>
    private const string Mark = "consulgen";

    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        foreach (var datacenter in topology.ConfigEntries.IsEmpty ? [] : PrimaryDatacenter.FindAuthoritative(topology))
        {
            var version = datacenter.Agents.Min(a => a.Version);
            foreach (var file in topology.ConfigEntries.GroupBy(FileOf, StringComparer.OrdinalIgnoreCase))
                yield return new BundleFile(
                    $"cluster/{datacenter.Name}/config/{file.Key}.json",
                    new Content(JsonWriter.Write(WithHash(file.First(), version, topology.Name)))
                );
        }

        foreach (var datacenter in topology.Datacenters)
            foreach (
                var (agent, service) in datacenter
                    .External.Select(s => (s.Agent.Name, s.Service))
                    .DistinctBy(s => (s.Name, s.Service.Id.ToLowerInvariant()))
            )
                yield return new BundleFile(
                    $"cluster/{datacenter.Name}/services/{agent}/{service.Id}.json",
                    new Content(JsonWriter.Write(WithHash(RegistrationKeys.Rename(service.Definition), topology.Name)))
                );
    }

    private static string FileOf(ConfigEntry entry)
    {
        var name = entry.Name.Length == 0 ? entry.Kind : $"{entry.Kind}-{entry.Name}";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{entry.Order}-{Slug.CreateCaseSafe(name + string.Concat(Tenancy.Options(entry.Body)))}"
        );
    }

    /// <summary>The playbook needs these keys in one spelling.</summary>
    private static MapValue WithHash(ConfigEntry entry, ConsulVersion version, string bundle)
    {
        var body = MapValue.Sorted(
            entry.Body.Entries.Select(e => e with { Key = SpellingOf(e.Key) }),
            entry.Body.Origin
        );
        var meta = EntryKeys.Instance.GetChildren(entry.Kind + ".").FirstOrDefault(k => k.Name == "meta");
        return meta is not null && meta.Since.Include(version) ? WithHash(body, bundle) : body;

        static string SpellingOf(string key) =>
            ((string[])["Kind", "Name", "Meta"]).FirstOrDefault(k => EntryKeys.IsSpelling(key, k)) ?? key;
    }

    private static MapValue WithHash(MapValue body, string bundle)
    {
        var mark = $"{bundle} {ShortHash.Compute(JsonWriter.Write(body))}";
        return Merge.Maps(body, MapValue.Derived(("Meta", MapValue.Derived((Mark, ScalarValue.From(mark))))));
    }
}
