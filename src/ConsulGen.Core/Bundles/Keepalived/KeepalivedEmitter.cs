using System.Net;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the configuration and the unit of a keepalived instance, which moves a shared address to the first machine
/// whose proxy reaches an agent. It runs beside the instance of the package, which can hold the team's own addresses.
/// </summary>
internal sealed class KeepalivedEmitter : IHostEmitter
{
    private const string SysctlTemplate = "keepalived-sysctl.conf";

    private const string SysctlPurpose =
        " Its file in `/etc/sysctl.d` lets programs **on the whole machine** listen on addresses that the machine "
        + "doesn't have.";

    /// <summary>In a subdirectory, because the team's configuration can include each file of /etc/keepalived.</summary>
    public const string ConfigFile = "/etc/keepalived/consul/keepalived.conf";

    /// <summary>The priority of the first machine. Each later machine gets one less.</summary>
    private const int MaxPriority = 200;

    /// <summary>What a failed check subtracts from the priority.</summary>
    private const int Penalty = 100;

    public ImmutableArray<string> Keys { get; } = ["secrets", "shares_vip_with"];

    public IEnumerable<OptionalFile> OptionalFiles =>
        [
            new(
                [SysctlTemplate],
                host => host is LoadBalancer { Vip: not null },
                "a proxy can't listen on the `vip` while another machine has it"
            ),
        ];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host is LoadBalancer { Vip: not null })
            yield return new(
                ExtraUnit.Keepalived.Name,
                "An own instance of keepalived. It moves the shared address to a load balancer that works."
                    + (host.Keeps(SysctlTemplate) ? SysctlPurpose : "")
            );
    }

    public IEnumerable<HostFile> Emit(Host host, Topology topology)
    {
        if (host is not LoadBalancer { Vip: { Text: var vip } } balancer)
            return [];
        var first = topology.Managed.MachineOf(balancer).LoadBalancers.First();
        var path = first.ScriptDir + "/consul-vip";
        var templates = topology.TemplatesFor(first);
        var model = CreateModel(balancer, topology, path);
        var password = VipPassword.FileOf(topology) ?? "";
        var script = new VipScriptModel(path, ConfigFile, host.Address, password, Address.IsIPv4(vip));
        var unit = $"{ConsulInstall.Default.UnitDir}/{ExtraUnit.Keepalived.Name}";
        List<HostFile> files =
        [
            new(ConfigFile, templates.Render("keepalived.conf", Escapes.Word, model))
            {
                ExtraUnit = ExtraUnit.Keepalived,
            },
            new(unit, templates.Render("keepalived.service", Systemd.Argument, script))
            {
                ExtraUnit = ExtraUnit.Keepalived,
            },
            // The script names the file of the password, which keepalived reads only when it starts.
            new(path, templates.Render("keepalived-vip.sh", Shell.Quote, script), "0755")
            {
                ExtraUnit = ExtraUnit.Keepalived,
            },
        ];
        if (!host.Keeps(SysctlTemplate))
            return files;
        var sysctl = templates.Render("keepalived-sysctl.conf", Escapes.Word, script);
        return [.. files, new("/etc/sysctl.d/60-consul-vip.conf", sysctl) { ExtraUnit = ExtraUnit.Sysctl }];
    }

    private static KeepalivedModel CreateModel(LoadBalancer balancer, Topology topology, string script)
    {
        ImmutableArray<LoadBalancer> balancers = [.. topology.Managed.MachineOf(balancer).LoadBalancers];
        var addresses = balancers.Where(b => b.Vip is not null).GroupBy(b => b.PublicAddress).ToList();
        return new KeepalivedModel([.. addresses.Select(CreateInstance)], Penalty, script);

        VrrpInstanceModel CreateInstance(IGrouping<string, LoadBalancer> users)
        {
            var vip = users.Key;
            var own = users.First();
            var sharing = topology.SharingVip(own);
            // Earlier machines have a higher priority, but a failed check must outweigh the difference.
            var position = sharing.TakeWhile(b => b.MachineId != own.MachineId).Count();
            var priority = MaxPriority - Math.Min(position, Penalty - 1);
            return new VrrpInstanceModel(
                addresses.Count == 1 ? "consul" : "consul_" + vip,
                vip,
                RouterId(vip, topology),
                priority,
                own.Address,
                [.. sharing.Where(b => b.MachineId != own.MachineId).Select(b => b.Address)],
                [.. users.Select(CreateCheck)]
            );
        }

        VrrpCheckModel CreateCheck(LoadBalancer user)
        {
            // An HTTP listener is best, because it shows whether the agent has a leader.
            var listener = user.Listeners.Where(l => !l.Backends.IsEmpty).MinBy(l => l.Name.Name == "http" ? 0 : 1);
            return new VrrpCheckModel(ProxyNames.Prefix(user, balancers), listener?.Name.Name, listener?.Port);
        }
    }

    /// <summary>
    /// 1 to 255: the last byte of the address. keepalived refuses to start if two addresses of a machine have the
    /// same ID, so the second one gets the next free ID, on all machines that share it. Peers are named, so other
    /// networks may use the same IDs.
    /// </summary>
    public static int RouterId(string vip, Topology topology)
    {
        var ids = new Dictionary<string, int>();
        foreach (var sharing in topology.LoadBalancers.Where(b => b.Vip is not null).GroupBy(b => b.PublicAddress))
        {
            var taken = sharing
                .SelectMany(b => topology.MachineOf(b).LoadBalancers)
                .Select(b => ids.GetValueOrDefault(b.PublicAddress))
                .ToHashSet();
            var id = Math.Max((int)IPAddress.Parse(sharing.Key).GetAddressBytes()[^1], 1);
            // Stop if all IDs are taken. The set then has 256 items, because addresses without an ID count as 0.
            while (taken.Contains(id) && taken.Count <= 255)
                id = (id % 255) + 1;
            if (sharing.Key == vip)
                return id;
            ids[sharing.Key] = id;
        }

        throw new ArgumentException("no load balancer has this address", nameof(vip));
    }
}

/// <param name="Penalty">What a failed check subtracts from the priority.</param>
internal sealed record KeepalivedModel(List<VrrpInstanceModel> Instances, int Penalty, string Script) : ITemplateModel;

/// <param name="Vip">The shared address.</param>
/// <param name="Address">This machine's own address.</param>
/// <param name="Peers">The addresses of the other machines that share it.</param>
internal sealed record VrrpInstanceModel(
    string Name,
    string Vip,
    int RouterId,
    int Priority,
    string Address,
    List<string> Peers,
    List<VrrpCheckModel> Checks
) : ITemplateModel;

/// <param name="Listener">Consul's name of the port to check. Null if no listener has a backend.</param>
internal sealed record VrrpCheckModel(string Name, string? Listener, int? Port) : ITemplateModel;

/// <param name="PasswordFile">Empty without a password.</param>
/// <param name="IsIpv4">Whether the shared address is an IPv4 address.</param>
internal sealed record VipScriptModel(
    string Script,
    string ConfigFile,
    string Address,
    string PasswordFile,
    bool IsIpv4
) : ITemplateModel;
