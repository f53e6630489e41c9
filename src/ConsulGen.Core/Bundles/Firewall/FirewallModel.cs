using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The ports that a firewall opens for each group of callers, and those that it closes for others.</summary>
internal sealed class FirewallModel(string hosts, string name, ImmutableArray<OpenPort> ports, List<string> peers)
    : ITemplateModel
{
    /// <summary>The protected hosts, such as <c>web1 of dc1</c>.</summary>
    public string Hosts => hosts;

    /// <inheritdoc cref="FirewallUnit.Name"/>
    public string Name => name;

    /// <summary>In the order of the host's ports.</summary>
    public List<CallersModel> Callers { get; } = GroupByCallers(ports);

    /// <summary>All of Consul's ports on the host.</summary>
    public List<ProtocolModel> Protocols => ProtocolModel.FromOpenPorts(ports);

    /// <summary>The other machines with the same shared address. They use VRRP, which has no ports.</summary>
    public List<NetworkModel> VrrpPeers => peers.ConvertAll(peer => new NetworkModel(peer));

    private static List<CallersModel> GroupByCallers(ImmutableArray<OpenPort> ports)
    {
        var groups = new List<(Callers Callers, List<OpenPort> Ports)>();
        foreach (var port in ports)
            foreach (var callers in port.From)
            {
                var known = groups.FindIndex(g => IsSame(g.Callers, callers));
                if (known < 0)
                    groups.Add((callers, [port]));
                else
                    groups[known].Ports.Add(port);
            }

        var names = new Dictionary<string, int>();
        return groups.ConvertAll(g => new CallersModel(Unique(g.Callers.Id), g.Callers, g.Ports));

        string Unique(string id)
        {
            var count = names.GetValueOrDefault(id) + 1;
            names[id] = count;
            return count > 1 ? $"{id}_{count}" : id;
        }
    }

    /// <summary>
    /// Whether two groups have the same ID and addresses. The addresses can differ, for example if only one port has a
    /// load balancer. References are compared first, because that is faster.
    /// </summary>
    private static bool IsSame(Callers a, Callers b) =>
        ReferenceEquals(a, b) || (a.Id == b.Id && a.Sources.AsSpan().SequenceEqual(b.Sources.AsSpan()));
}

/// <summary>A group of callers, and the ports that are open to them.</summary>
/// <param name="id">A word that is unique on the host.</param>
internal sealed class CallersModel(string id, Callers callers, List<OpenPort> ports) : ITemplateModel
{
    /// <summary>For comments.</summary>
    public string Name => callers.Name;

    public bool IsAnyone => callers.IsAnyone;

    public List<ProtocolModel> Protocols => ProtocolModel.FromOpenPorts(ports);

    public List<NetworkModel> Networks => [.. callers.Networks.Select(network => new NetworkModel(network))];

    /// <summary>
    /// The networks for ufw, with all of IPv4 or IPv6 split into two halves. ufw would show such a rule like one for
    /// everyone, and the script could not recognize it.
    /// </summary>
    public IEnumerable<string> UfwSources =>
        callers.Networks.SelectMany(IEnumerable<string> (network) =>
            network switch
            {
                "0.0.0.0/0" => ["0.0.0.0/1", "128.0.0.0/1"],
                "::/0" => ["::/1", "8000::/1"],
                _ => [network],
            }
        );

    /// <summary>The sets of nftables: one for IPv4 and one for IPv6, if there are such addresses.</summary>
    public List<AddressSetModel> Sets =>
        field ??= [
            .. Network
                .Ranges(callers.Networks)
                .GroupBy(range => range.Contains(':', StringComparison.Ordinal) ? 6 : 4)
                .Select(set => new AddressSetModel($"{id}_{set.Key}", set.Key, Wrap(set))),
        ];

    private static List<List<string>> Wrap(IEnumerable<string> ranges)
    {
        const int Width = 120;
        const int Indent = 12;
        List<List<string>> lines = [[]];
        var column = "        elements = { ".Length;
        foreach (var range in ranges)
        {
            if (lines[^1].Count > 0 && column + range.Length > Width)
            {
                lines.Add([]);
                column = Indent;
            }

            column += range.Length + (lines[^1].Count > 0 ? ", ".Length : 0);
            lines[^1].Add(range);
        }

        return lines;
    }
}

/// <param name="IpVersion">4 or 6.</param>
/// <param name="Lines">Addresses, networks and ranges, split into lines.</param>
internal sealed record AddressSetModel(string Name, int IpVersion, List<List<string>> Lines) : ITemplateModel;

/// <param name="Address">An address, or a network in CIDR notation.</param>
internal sealed record NetworkModel(string Address) : ITemplateModel
{
    public int IpVersion => Network.IsIPv4(Address) ? 4 : 6;
}

/// <param name="Name"><c>tcp</c> or <c>udp</c>.</param>
/// <param name="Ports">Ports and ranges such as <c>21000-21255</c>, in ascending order.</param>
internal sealed record ProtocolModel(string Name, List<string> Ports) : ITemplateModel
{
    /// <summary>The ports of each rule of ufw, with commas.</summary>
    public IEnumerable<string> UfwPorts => SplitPorts(Ports);

    /// <summary>Only protocols with ports.</summary>
    public static List<ProtocolModel> FromOpenPorts(IEnumerable<OpenPort> openPorts)
    {
        var all = openPorts.DistinctBy(o => (o.Port, o.LastPort, o.Udp)).OrderBy(o => o.Port).ToList();
        List<ProtocolModel> protocols =
        [
            new("tcp", [.. all.Select(o => o.Ports).Distinct()]),
            new("udp", [.. all.Where(o => o.Udp).Select(o => o.Ports)]),
        ];
        return protocols.FindAll(protocol => protocol.Ports.Count > 0);
    }

    /// <summary>ufw accepts at most 15 ports in a rule (<c>ERROR: Bad port</c>), and a range counts as two.</summary>
    private static IEnumerable<string> SplitPorts(List<string> ports)
    {
        const int MaxPortsInRule = 15;
        var group = new List<string>();
        var count = 0;
        foreach (var port in ports)
        {
            var size = port.Contains('-', StringComparison.Ordinal) ? 2 : 1;
            if (count + size > MaxPortsInRule)
            {
                yield return string.Join(',', group);
                group.Clear();
                count = 0;
            }

            group.Add(port.Replace('-', ':'));
            count += size;
        }

        yield return string.Join(',', group);
    }
}
