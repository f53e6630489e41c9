using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Finds the hosts of a file that the <c>hosts_from</c> of two datacenters select as agents.</summary>
internal sealed class HostDatacenters
{
    /// <summary>A host is its key in the file, with the variable for its address.</summary>
    private readonly Dictionary<(string Name, string File, string? Output, string? Address), string> _first = [];

    private readonly Dictionary<(string First, string Second), (SourceSpan At, List<string> Hosts)> _shared = [];
    private string _current = "";

    /// <summary>Starts the datacenter that the following hosts belong to.</summary>
    public void Start(string datacenter) => _current = datacenter;

    /// <param name="at">The <c>hosts_from</c> that selects it.</param>
    public void Add(Entry host, HostsFromOptions options, SourceSpan at)
    {
        var key = (host.Key, host.KeySpan.Path, options["output"]?.Text, options["address"]?.Text);
        var first = _first.GetOrAdd(key, _ => _current);
        if (first != _current)
            _shared.GetOrAdd((first, _current), _ => (at, [])).Hosts.Add(host.Key);
    }

    /// <returns>Whether it has reported a finding.</returns>
    public bool ReportShared(YamlMapping root, FindingBag findings)
    {
        var datacenters = root["datacenters"] as YamlMapping;
        var isReported = false;
        foreach (var ((first, second), (at, hosts)) in _shared)
        {
            // A machine can run an agent for each datacenter, on other ports. Other rules check that.
            if (new[] { datacenters![first], datacenters[second], root["traits"] }.Any(MovesPorts))
                continue;
            isReported = true;
            findings.Add(
                HostsFrom.Rule,
                at,
                $"Both {first} and {second} select {HostNames.Short(hosts.Order(NaturalOrder.Instance))}, but an agent "
                    + "can be in only one datacenter.",
                $"Select each datacenter's own hosts, with a pattern such as `group: \"web:&{second}\"`, or "
                    + "with `where`."
            );
        }

        return isReported;
    }

    private static bool MovesPorts(YamlNode? node) =>
        node is YamlMapping map
        && map.Entries.Any(e => e.Key.Text is "port_offset" or "port_set" or "serf_lan" || MovesPorts(e.Value));
}
