using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes a host's firewall. It only affects Consul's ports, so it locks nobody out, and works together with the host's
/// other rules.
/// </summary>
internal sealed class FirewallEmitter : IHostEmitter
{
    private const string Watcher = "nftables-watch.service";

    /// <summary>firewalld's limit, because it creates chains with this name.</summary>
    private const int LongestPolicyName = 17;

    public FileKind Kind => FileKind.Firewall;

    public ImmutableArray<string> Keys { get; } = ["firewall"];

    public IEnumerable<OptionalFile> OptionalFiles =>
        [
            new(
                ["firewall-check.conf"],
                host => host is { Firewall: not null } and not Agent { Install.Systemd: false },
                "the ports are open to everyone if the firewall starts late or fails"
            ),
            new(["nftables-drop-in.conf"], HasNftables, "each reload of nftables removes the rules for Consul's ports"),
            new([Watcher], HasNftables, "Consul's ports stay open after another tool has flushed all rules"),
        ];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host.Firewall is not null)
            yield return new(ExtraUnit.ForFirewall(host).Name, "Loads the firewall rules for Consul's ports.");
        if (HasNftables(host) && host.Keeps(Watcher))
            yield return new(ExtraUnit.ForFirewallWatcher(host).Name, "Restores the firewall rules after a flush.");
    }

    private static bool HasNftables(Host host) => host.Firewall?.Tool == FirewallTool.Nftables;

    public IEnumerable<HostFile> Emit(Host host, Topology topology)
    {
        if (host.Firewall is not { Tool: var tool })
            yield break;
        // The load balancers of a machine share a proxy, and so the rules for its ports.
        List<Host> hosts = [host];
        if (host is LoadBalancer)
            hosts = [.. topology.Managed.MachineOf(host).LoadBalancers.Where(b => b.Firewall?.Tool == tool)];
        var templates = topology.TemplatesFor(hosts[0]);
        var unit = new FirewallUnit(host);
        var protectedUnit = host is LoadBalancer balancer ? balancer.Kind.Unit : host.Unit;
        var model = new FirewallUnitModel(
            Hosts: "",
            unit.Name,
            protectedUnit,
            unit.Service ?? (tool == FirewallTool.Firewalld ? "firewalld" : "ufw"),
            ExtraUnit.ForFirewall(host).Name,
            Describe(host).RulesFile,
            unit.Script,
            IsShared: protectedUnit == BalancerSoftware.Nginx.Unit,
            HasWatcher: host.Keeps(Watcher)
        );
        var rules = FirewallRules.FromHosts(hosts, topology);
        var text = templates.RenderOnce(rules with { Hosts = NameHostsFor(rules.Template) });
        yield return new HostFile(model.RulesFile, text, tool == FirewallTool.Ufw ? "0755" : "0644")
        {
            ExtraUnit = ExtraUnit.ForFirewall(host),
        };
        yield return Render(unit.UnitFile, tool.ToString().ToLowerInvariant() + ".service");
        if (tool == FirewallTool.Nftables && host.Keeps("nftables-drop-in.conf"))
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
            var script = templates.RenderOnce("firewalld.sh", Shell.Word, policy);
            yield return new HostFile(unit.Script!, script, "0755");
        }

        if (host is not Agent { Install.Systemd: false } && host.Keeps("firewall-check.conf"))
        {
            var path = $"{unit.UnitDir}/{protectedUnit}.service.d/consulgen-firewall.conf";
            yield return Render(path, "firewall-check.conf");
        }

        HostFile Render(string path, string name) =>
            new(path, templates.RenderOnce(name, Systemd.Argument, model with { Hosts = NameHostsFor(name) }));

        // No built-in template names the hosts, so that they can share their files.
        string NameHostsFor(string template) =>
            templates.OwnTemplateUses(template, "hosts")
                ? string.Join(" and ", hosts.Select(h => $"{h.Name} of {h.Datacenter}"))
                : "";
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
