namespace ConsulGen.Client;

/// <summary>
/// Compares the configuration entries and services that each server has in its own copy of the data. The engine's
/// <c>consul/replicas.py</c> does the same for <c>status</c>.
/// </summary>
/// <param name="kinds">Of the configuration entries to compare.</param>
internal sealed class ServerComparison(IReadOnlyList<string> kinds, TimeProvider clock)
{
    /// <summary>
    /// How often to compare. A write that is on its way looks like a difference, but not like the same difference each
    /// time.
    /// </summary>
    private const int Rounds = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>What each server lacks, by its name. Only a difference that all rounds show counts.</summary>
    /// <param name="servers">At least two, each with a client.</param>
    /// <exception cref="ApiException">A server doesn't answer, or still replays its log.</exception>
    public async Task<ILookup<string, string>> FindMissing(List<AskedAgent> servers)
    {
        var differences = await FindDifferences(servers);
        for (var round = 1; round < Rounds && differences.Count > 0; round++)
        {
            var target = (await Task.WhenAll(servers.Select(ReadAppliedIndex))).Max();
            await Task.Delay(Pause, clock);
            foreach (var server in servers)
                if (await ReadAppliedIndex(server) < target)
                    throw new ApiException($"{server.Name} hasn't applied its Raft log yet.");
            differences.IntersectWith(await FindDifferences(servers));
        }

        return differences.OrderBy(d => d.Name, StringComparer.Ordinal).ToLookup(d => d.Server, d => d.Name);
    }

    /// <summary>
    /// The index of the last entry in the server's data. Pending entries are subtracted, because Raft counts an entry
    /// as applied while it still waits for the state machine.
    /// </summary>
    private static async Task<long> ReadAppliedIndex(AskedAgent server)
    {
        var self = await server.Client!.Get<IReadOnlyDictionary<string, JsonElement>>("agent/self");
        if (!self.TryGetValue("Stats", out var stats) || !stats.TryGetProperty("raft", out var raft))
            return 0;
        return ReadNumber("applied_index") - ReadNumber("fsm_pending");

        long ReadNumber(string name) =>
            raft.TryGetProperty(name, out var text) && long.TryParse($"{text}", out var number) ? number : 0;
    }

    private async Task<HashSet<Difference>> FindDifferences(List<AskedAgent> servers)
    {
        var copies = await Task.WhenAll(servers.Select(server => ReadCopy(server.Client!)));
        // During an upgrade, only some servers know a new kind.
        var commonKinds = copies.Select(copy => copy.Keys.AsEnumerable()).Aggregate(Enumerable.Intersect);
        var differences = new HashSet<Difference>();
        foreach (var kind in commonKinds)
            foreach (var name in copies.SelectMany(copy => copy[kind].Keys).Distinct())
            {
                var newest = copies.Max(copy => copy[kind].GetValueOrDefault(name));
                foreach (var (server, copy) in servers.Zip(copies))
                {
                    var own = copy[kind].GetValueOrDefault(name);
                    if (own < newest)
                        differences.Add(new Difference(server.Name, $"{kind}/{name}", own, newest));
                }
            }

        return differences;
    }

    /// <returns>By kind and name: the Raft index of an entry's last change, and 1 for a service.</returns>
    private async Task<Dictionary<string, Dictionary<string, long>>> ReadCopy(ApiClient client)
    {
        var services = await client.Get<IReadOnlyDictionary<string, JsonElement>>("catalog/services?stale");
        var copy = new Dictionary<string, Dictionary<string, long>>
        {
            ["service"] = services.ToDictionary(service => service.Key, _ => 1L),
        };
        foreach (var kind in kinds)
            try
            {
                var entries = await client.Get<IReadOnlyList<EntryVersion>>($"config/{kind}?stale");
                copy[kind] = entries.DistinctBy(e => e.Name).ToDictionary(e => e.Name, e => e.ModifyIndex);
            }
            catch (ApiException e) when (e.Says("invalid config entry kind"))
            {
                // The server's version doesn't have this kind of configuration entry.
            }

        return copy;
    }

    private sealed record Difference(string Server, string Name, long Own, long Newest);
}
