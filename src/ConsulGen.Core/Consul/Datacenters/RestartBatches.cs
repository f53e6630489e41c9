namespace ConsulGen.Core;

/// <summary>
/// Groups clients that can restart at the same time, so that each service and app keeps most of its instances. Clients
/// without services count as one service, so that they don't all reconnect to the servers at once.
/// </summary>
public static class RestartBatches
{
    /// <summary>
    /// The share of a service's instances in the datacenter that can restart at once, in percent. At least one instance
    /// can.
    /// </summary>
    public const int Share = 20;

    /// <param name="clients">All clients of the datacenter.</param>
    /// <param name="restarting">What restarts, in order.</param>
    /// <param name="client">Returns the client of an item.</param>
    public static ImmutableArray<ImmutableArray<T>> Create<T>(
        IEnumerable<Agent> clients,
        IEnumerable<T> restarting,
        Func<T, Agent> client
    )
    {
        var instances = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var agent in clients)
            foreach (var service in Services(agent))
                instances[service] = instances.GetValueOrDefault(service) + 1;
        var batches = new List<(List<T> Members, Dictionary<string, int> Down)>();
        foreach (var member in restarting)
        {
            var services = Services(client(member));
            var batch = batches.FindIndex(b =>
                services.TrueForAll(s => b.Down.GetValueOrDefault(s) < Math.Max(1, instances[s] * Share / 100))
            );
            if (batch < 0)
            {
                batch = batches.Count;
                batches.Add(([], new Dictionary<string, int>(StringComparer.Ordinal)));
            }

            batches[batch].Members.Add(member);
            foreach (var service in services)
                batches[batch].Down[service] = batches[batch].Down.GetValueOrDefault(service) + 1;
        }

        return [.. batches.Select(b => b.Members.ToImmutableArray())];
    }

    private static List<string> Services(Agent agent)
    {
        var names = agent.Services.Select(s => s.Name).Distinct(StringComparer.Ordinal).ToList();
        return [.. names.DefaultIfEmpty(""), .. agent.Apps.SelectMany(a => a.Groups)];
    }
}
