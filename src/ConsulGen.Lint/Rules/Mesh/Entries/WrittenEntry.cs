using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A configuration entry, and the agent that reads it.</summary>
/// <param name="Refusal">The effect of a mistake, as the beginning of a sentence that names the entry.</param>
internal sealed record WrittenEntry(Agent Agent, EntryFields Fields, string Refusal)
{
    /// <summary>Entries in the files of agents, and entries for the API of the running cluster.</summary>
    public static IEnumerable<WrittenEntry> In(Topology topology)
    {
        foreach (var agent in topology.DistinctConfigs)
            if (agent.BootstrapEntries is { } entries)
                foreach (var entry in entries.Items.OfType<MapValue>().Select(map => new EntryFields(map)))
                    yield return new(agent, entry, $"The agent doesn't start with the {Describe(entry)}");
        if (topology.ConfigEntries.IsEmpty)
            yield break;
        foreach (var datacenter in PrimaryDatacenter.FindWithAgents(topology))
        {
            // Any server can become leader, so all of them must support the entry.
            var oldest = (datacenter.Servers.IsEmpty ? datacenter.Clients : datacenter.Servers).MinBy(a => a.Version)!;
            foreach (var entry in topology.EntriesIn(datacenter.Name).Select(entry => new EntryFields(entry.Body)))
                yield return new(oldest, entry, $"Consul rejects the {Describe(entry)}");
        }
    }

    /// <summary>Such as "service-router entry `web`".</summary>
    public static string Describe(EntryFields entry) =>
        $"{entry.Kind.Truncate()} entry".TrimStart()
        + (entry.Text("name") is { Length: > 0 } name ? $" `{name.Truncate()}`" : "");
}
