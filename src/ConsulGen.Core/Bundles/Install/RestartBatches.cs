using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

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

    /// <summary>The batch of each managed client of the datacenter, from 1, by the client's name.</summary>
    public static Dictionary<string, int> Assign(Datacenter datacenter)
    {
        var instances = datacenter.Clients.SelectMany(ListServices).CountBy(name => name).ToDictionary();
        var batches = new List<Dictionary<string, int>>(); // how many instances of each service restart
        var numbers = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var client in datacenter.Clients.Where(c => c.IsDeployed))
        {
            var services = ListServices(client);
            var index = batches.FindIndex(batch =>
                services.TrueForAll(s => batch.GetValueOrDefault(s) < Math.Max(1, instances[s] * Share / 100))
            );
            if (index < 0)
            {
                index = batches.Count;
                batches.Add(new Dictionary<string, int>(StringComparer.Ordinal));
            }

            numbers[client.Name] = index + 1;
            foreach (var service in services)
                batches[index][service] = batches[index].GetValueOrDefault(service) + 1;
        }

        return numbers;
    }

    private static List<string> ListServices(Agent agent)
    {
        var names = agent.Services.Select(s => s.Name).Distinct(StringComparer.Ordinal).ToList();
        return [.. names.DefaultIfEmpty(""), .. agent.Apps.SelectMany(a => a.Groups)];
    }
}
