using System.Net;

namespace ConsulGen.Core;

/// <summary>
/// Writes the configuration of keepalived, which moves a shared address to the first machine whose proxy reaches an
/// agent. It needs no escaping, because names and addresses contain no special characters.
/// </summary>
internal sealed class KeepalivedEmitter : IHostEmitter
{
    private const string Script = "/usr/local/sbin/consul-vip";

    /// <summary>Higher than the priority of a machine whose check fails, for any number of machines.</summary>
    private const int Highest = 200;

    private const int Penalty = 100;

    private static readonly Lazy<string> ScriptText = new(() => Resources.Text("emitters/vip.sh"));

    public IEnumerable<HostFile> Emit(Host host, Topology topology)
    {
        if (host is not LoadBalancer { Vip: { Text: var vip } } balancer)
            return [];
        return
        [
            File("/etc/keepalived/keepalived.conf", new Content(Configuration(balancer, topology))),
            // The script collects settings that only the machine knows, before keepalived starts.
            File("/etc/systemd/system/keepalived.service.d/consul.conf", new Content(DropIn())),
            File(Script, new Content(ScriptOf(balancer, topology)), "0755"),
            // Lets the proxy listen on the shared address before the machine has it.
            File(
                "/etc/sysctl.d/60-consul-vip.conf",
                new Content(
                    $"# {GeneratedComment.Text}\nnet.{(Address.IsIPv4(vip) ? "ipv4" : "ipv6")}.ip_nonlocal_bind = 1\n"
                )
            ),
        ];
    }

    private static HostFile File(string path, Content content, string mode = "0644") =>
        new(path, content, mode, "root", "root");

    private static StringBuilder Configuration(LoadBalancer balancer, Topology topology)
    {
        ImmutableArray<LoadBalancer> balancers = [.. topology.Managed.MachineOf(balancer).LoadBalancers];
        var text = new StringBuilder();
        Comments.WriteHeader(text, GeneratedComment.Text);
        text.Line("global_defs {").Line("    enable_script_security").Line("    script_user nobody").Line("}");
        var addresses = balancers
            .Where(b => b.Vip is not null)
            .GroupBy(b => b.PublicAddress, StringComparer.Ordinal)
            .ToList();
        foreach (var one in addresses.SelectMany(a => a))
            Check(text, one, ProxyNames.Prefix(one, balancers));
        foreach (var users in addresses)
            Instance(
                text,
                addresses.Count == 1 ? "consul" : "consul_" + users.Key,
                users.First(),
                RouterId(users.Key, topology),
                topology.SharingVip(users.First()),
                users.Select(b => ProxyNames.Prefix(b, balancers))
            );
        return text;
    }

    private static void Check(StringBuilder text, LoadBalancer balancer, string name)
    {
        // An HTTP listener is best, because it shows whether the agent has a leader.
        var listener = balancer
            .Listeners.Where(l => !l.Backends.IsEmpty)
            .OrderBy(l => l.Name.Name == "http" ? 0 : 1)
            .FirstOrDefault();
        var arguments = listener is null
            ? ""
            : string.Create(CultureInfo.InvariantCulture, $" {listener.Name.Name} {listener.Port}");
        text.Line()
            .Line($"vrrp_script {name} {{")
            .Line($"    script \"{Script} check{arguments}\"")
            .Line("    interval 2")
            .Line("    timeout 15")
            .Line("    fall 2")
            .Line("    rise 2")
            .Line(string.Create(CultureInfo.InvariantCulture, $"    weight -{Penalty}"))
            .Line("}");
    }

    /// <param name="sharing">All load balancers with this address, in order of preference.</param>
    /// <param name="checks">The names of the checks that must pass.</param>
    private static void Instance(
        StringBuilder text,
        string name,
        LoadBalancer balancer,
        int routerId,
        ImmutableArray<LoadBalancer> sharing,
        IEnumerable<string> checks
    )
    {
        var vip = balancer.PublicAddress;
        var place = sharing.TakeWhile(b => b.MachineId != balancer.MachineId).Count();
        text.Line()
            .Line($"vrrp_instance {name} {{")
            .Line("    # Sets the interface, and the password if there is one.")
            .Line("    include /run/consul-vip.conf")
            .Line("    state BACKUP")
            .Line(string.Create(CultureInfo.InvariantCulture, $"    virtual_router_id {routerId}"))
            .Line(string.Create(CultureInfo.InvariantCulture, $"    priority {Highest - Math.Min(place, Penalty - 1)}"))
            .Line("    advert_int 1")
            .Line($"    unicast_src_ip {balancer.Address}")
            .Line("    unicast_peer {");
        foreach (var peer in sharing.Where(b => b.MachineId != balancer.MachineId))
            text.Line($"        {peer.Address}");
        text.Line("    }")
            .Line("    virtual_ipaddress {")
            .Line($"        {vip}")
            .Line("    }")
            .Line("    track_script {");
        foreach (var check in checks)
            text.Line($"        {check}");
        text.Line("    }").Line("}");
    }

    /// <summary>
    /// 1 to 255: the last byte of the address. keepalived refuses to start if two addresses of a machine have the
    /// same ID, so the second one gets the next free ID, on all machines that share it. Peers are named, so other
    /// networks may use the same IDs.
    /// </summary>
    private static int RouterId(string vip, Topology topology)
    {
        var ids = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (
            var sharing in topology
                .LoadBalancers.Where(b => b.Vip is not null)
                .GroupBy(b => b.PublicAddress, StringComparer.Ordinal)
        )
        {
            var taken = sharing
                .SelectMany(b => topology.MachineOf(b).LoadBalancers)
                .Select(b => ids.GetValueOrDefault(b.PublicAddress))
                .ToHashSet();
            var id = Math.Max((int)IPAddress.Parse(sharing.Key).GetAddressBytes()[^1], 1);
            // All 255 and the 0 of addresses without an ID: the machine has too many.
            while (taken.Contains(id) && taken.Count <= 255)
                id = (id % 255) + 1;
            if (sharing.Key == vip)
                return id;
            ids[sharing.Key] = id;
        }

        throw new ArgumentException("no load balancer has this address", nameof(vip));
    }

    private static string DropIn()
    {
        var file = new UnitFile();
        file.Section("Service").Set("ExecStartPre", Systemd.Executable(Script) + " prepare");
        return file.Write(GeneratedComment.Text);
    }

    private static StringBuilder ScriptOf(LoadBalancer balancer, Topology topology)
    {
        var text = new StringBuilder();
        text.Line("#!/bin/bash");
        Comments.WriteHeader(
            text,
            GeneratedComment.Text
                + "\nkeepalived runs it before it starts, and to check that this machine's load balancer works."
        );
        Shell.Assign(text, "address", balancer.Address);
        Shell.Assign(text, "password_file", VipPassword.FileOf(topology) ?? "");
        return text.Append(ScriptText.Value);
    }
}
