using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The ports on the arrows of a diagram.</summary>
internal static class PortLabels
{
    private const int MaxNumbers = 3;

    /// <summary>Returns a line such as <c>dns 8600/18600</c> for each of the ports that any agent has open.</summary>
    /// <param name="ports">Keys of Consul's <c>ports</c>.</param>
    public static List<string> Describe(IReadOnlyCollection<Agent> agents, params IEnumerable<string> ports)
    {
        var lines = new List<string>();
        foreach (var port in ports)
        {
            var numbers = agents.Select(a => a.Ports[port].Number).Where(n => n > 0).Distinct().Order().ToList();
            // In Consul's configuration, the RPC port is called `server`.
            var name = port == "server" ? "rpc" : port;
            if (numbers.Count > MaxNumbers)
                lines.Add(name);
            else if (numbers.Count > 0)
                lines.Add($"{name} {string.Join('/', numbers)}");
        }

        return lines;
    }
}
