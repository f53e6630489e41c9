using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes a host's firewall. It only affects Consul's ports, so it locks nobody out, and works together with the host's
/// other rules.
/// </summary>
internal sealed class FirewallEmitter : IHostEmitter, ICachedEmitter
{
    /// <summary>firewalld's limit, because it creates chains with this name.</summary>
    private const int LongestPolicyName = 17;

    public FileKind Kind => FileKind.Firewall;

    public IEnumerable<HostFile> Emit(Host host, Topology topology)
    {
        if (host.Firewall is not { Tool: var tool })
            yield break;
        // The load balancers of a machine share a proxy, and so the rules for its ports.
        List<Host> hosts = [host];
        if (host is LoadBalancer)
            hosts = [.. topology.Managed.MachineOf(host).LoadBalancers.Where(b => b.Firewall?.Tool == tool)];
        var unit = new FirewallUnit(host);
        var protectedUnit = host is LoadBalancer balancer ? balancer.Kind.Unit : host.Unit;
        var model = new FirewallUnitModel(
            string.Join(" and ", hosts.Select(h => $"{h.Name} of {h.Datacenter}")),
            unit.Name,
            protectedUnit,
            unit.Service ?? (tool == FirewallTool.Firewalld ? "firewalld" : "ufw"),
            ExtraUnit.ForFirewall(host).Name,
            Describe(host).RulesFile,
            unit.Script,
            IsShared: protectedUnit == BalancerSoftware.Nginx.Unit,
            HasWatcher: host.Keeps(OptionalFiles.NftablesWatch)
        );
        var rules = topology.GetOrCreate(t => new FirewallRules(t)).Render(tool, hosts, model);
        yield return new HostFile(model.RulesFile, rules, tool == FirewallTool.Ufw ? "0755" : "0644")
        {
            ExtraUnit = ExtraUnit.ForFirewall(host),
        };
        yield return Render(unit.UnitFile, tool.ToString().ToLowerInvariant() + ".service");
        if (tool == FirewallTool.Nftables && host.Keeps(OptionalFiles.NftablesDropIn))
            yield return Render($"{unit.UnitDir}/nftables.service.d/{unit.Unit}.conf", "nftables-drop-in.conf");
        if (tool == FirewallTool.Nftables && model.HasWatcher)
        {
            var watcher = ExtraUnit.ForFirewallWatcher(host);
            var watcherFile = Render($"{unit.UnitDir}/{watcher.Name}", "nftables-watch.service");
            yield return watcherFile with { ExtraUnit = watcher };
        }

        if (tool == FirewallTool.Firewalld)
        {
            var policy = new FirewalldScriptModel(Describe(host).Name);
            var script = topology.TemplatesFor(hosts[0]).Render("firewalld.sh", Shell.Word, policy);
            yield return new HostFile(unit.Script!, script, "0755");
        }

        if (host is not Agent { Install.Systemd: false } && host.Keeps(OptionalFiles.FirewallCheck))
        {
            var path = $"{unit.UnitDir}/{protectedUnit}.service.d/consulgen-firewall.conf";
            yield return Render(path, "firewall-check.conf");
        }

        HostFile Render(string path, string name) =>
            new(path, topology.TemplatesFor(hosts[0]).Render(name, Systemd.Argument, model));
    }

    /// <summary>The name of the host's rules in its firewall, and their file.</summary>
    public static (string Name, string RulesFile) Describe(Host host)
    {
        var unit = new FirewallUnit(host);
        return host.Firewall?.Tool switch
        {
            FirewallTool.Firewalld => (PolicyName(unit.Name), $"/etc/firewalld/policies/{PolicyName(unit.Name)}.xml"),
            FirewallTool.Ufw => (unit.UfwMark, unit.Script!),
            _ => (unit.Name, unit.RulesFile),
        };
    }

    private static string PolicyName(string name) =>
        name.Length <= LongestPolicyName ? name : $"consul-{new Content(name).Hash[..8]}";
}

/// <param name="Hosts">The protected hosts, such as <c>web1 of dc1</c>.</param>
/// <param name="Name">See <see cref="FirewallUnit.Name"/>.</param>
/// <param name="Unit">The service that the firewall protects.</param>
/// <param name="Service">The service that loads the rules at boot.</param>
/// <param name="Loader">The unit that is active while the rules are loaded, with its suffix.</param>
/// <param name="Script">See <see cref="FirewallUnit.Script"/>.</param>
/// <param name="IsShared">Whether the service has other work too, so that a failed firewall must not stop it.</param>
internal sealed record FirewallUnitModel(
    string Hosts,
    string Name,
    string Unit,
    string Service,
    string Loader,
    string RulesFile,
    string? Script,
    bool IsShared,
    bool HasWatcher
) : ITemplateModel;

/// <param name="Name">The name of the policy.</param>
internal sealed record FirewalldScriptModel(string Name) : ITemplateModel
{
    /// <summary>A priority of rich rules from -32000 to -2001, which tells the agents of a machine apart.</summary>
    public int Priority => -32000 + (Convert.ToInt32(new Content(Name).Hash[..6], 16) % 30000);
}

/// <summary>
/// The firewall rules of a topology's hosts. They are long, because they contain the addresses of all agents, and
/// thousands of hosts have the same ones. So a built-in template is rendered only once for all of these.
/// </summary>
internal sealed class FirewallRules(Topology topology)
{
    private readonly Connections _connections = Connections.ForTopology(topology);
    private readonly ConcurrentDictionary<Rules, string> _texts = [];

    /// <param name="hosts">Of one machine, with the same firewall.</param>
    public string Render(FirewallTool tool, List<Host> hosts, FirewallUnitModel unit)
    {
        var openPorts = hosts.SelectMany(_connections.OpenPortsOf);
        // In nftables, one table can't accept what another drops. So also accept the callers of other hosts that
        // use the same port on this machine. The other firewalls only have rules that accept.
        if (tool == FirewallTool.Nftables)
            openPorts = openPorts.Concat(hosts.SelectMany(_connections.OpenPortsBeside));
        var peers = Network.Aggregate(hosts.SelectMany(PeersOf)).ToList();
        var rules = new Rules(tool, unit.Name, new OpenPortList([.. openPorts]));
        var templates = topology.TemplatesFor(hosts[0]);
        var canShare = peers.Count == 0 && !templates.IsReplaced(TemplateOf(tool));
        // Only a template from the inventory can use the names of the hosts.
        return canShare
            ? _texts.GetOrAdd(rules, _ => RenderRules(templates, rules, hostNames: "", peers))
            : RenderRules(templates, rules, unit.Hosts, peers);
    }

    private static string RenderRules(TemplateSet templates, Rules rules, string hostNames, List<string> peers)
    {
        Func<string, string> escape = rules.Tool switch
        {
            FirewallTool.Nftables => Escapes.Word,
            FirewallTool.Firewalld => Escapes.Xml,
            _ => Shell.Word,
        };
        var model = new FirewallModel(hostNames, rules.Name, rules.Open.Ports, peers);
        return templates.Render(TemplateOf(rules.Tool), escape, model);
    }

    private static string TemplateOf(FirewallTool tool) =>
        tool switch
        {
            FirewallTool.Nftables => "nftables.nft",
            FirewallTool.Firewalld => "firewalld.xml",
            _ => "ufw.sh",
        };

    /// <summary>
    /// Other machines with the same shared address, which announce themselves by VRRP.
    /// </summary>
    private IEnumerable<string> PeersOf(Host host) =>
        host is LoadBalancer balancer
            ? topology.SharingVip(balancer).Where(b => b.MachineId != balancer.MachineId).Select(b => b.Address)
            : [];

    /// <summary>What many hosts have in common.</summary>
    private readonly record struct Rules(FirewallTool Tool, string Name, OpenPortList Open);

    /// <summary>Equal if the same ports are open to the same callers.</summary>
    private readonly record struct OpenPortList(ImmutableArray<OpenPort> Ports)
    {
        public bool Equals(OpenPortList other) =>
            Ports.AsSpan().SequenceEqual(other.Ports.AsSpan(), OpenPortComparer.Instance);

        public override int GetHashCode()
        {
            var hash = new HashCode();
            foreach (var port in Ports)
                hash.Add(port, OpenPortComparer.Instance);
            return hash.ToHashCode();
        }
    }

    private sealed class OpenPortComparer : IEqualityComparer<OpenPort>
    {
        public static readonly OpenPortComparer Instance = new();

        public bool Equals(OpenPort? x, OpenPort? y) =>
            x is not null
            && y is not null
            && x.Port == y.Port
            && x.LastPort == y.LastPort
            && x.Udp == y.Udp
            // Comparing references is enough, because a topology has one object for each group of callers.
            && x.From.AsSpan().SequenceEqual(y.From.AsSpan(), ReferenceEqualityComparer.Instance);

        public int GetHashCode(OpenPort port) => HashCode.Combine(port.Port, port.LastPort, port.Udp, port.From.Length);
    }
}
