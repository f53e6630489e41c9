namespace ConsulGen.Core;

/// <summary>
/// <c>compose.yml</c>: a container for each host, with its address and files. Agents on one machine share a network
/// namespace.
/// </summary>
internal sealed class ComposeFile
{
    public const string Prometheus = "prometheus";

    private const string Network = "consul";

    /// <summary>The address is this shell's <c>$0</c>, so that it needs no quotes.</summary>
    private const string WithVip = "ip address add \"$0\" dev eth0 && exec \"$@\"";

    private readonly ComposeTopology _rehearsal;
    private readonly Topology _topology;
    private readonly List<(string, Value)> _volumes = [];
    private readonly Queue<string> _free;
    private readonly List<(string Subnet, string Gateway)> _subnets = [];
    private readonly bool _areNamesPlain;

    public ComposeFile(ComposeTopology rehearsal)
    {
        (_rehearsal, _topology) = (rehearsal, rehearsal.Topology);
        var names = _topology.Hosts.Select(h => h.Name).Append(Prometheus).ToList();
        _areNamesPlain = names.Distinct(StringComparer.OrdinalIgnoreCase).Count() == names.Count;
        _free = [];
        if (!rehearsal.IPv4.IsEmpty)
        {
            // Leaves room for the gateway, Prometheus, and hosts that have only a name.
            var (subnet, free) = rehearsal.IPv4.With(2 + _topology.Hosts.Count(h => !Address.IsIP(h.Address)));
            _subnets.Add((subnet, free[0]));
            _free = new(free[1..]);
        }

        if (rehearsal.IPv6.IsEmpty)
            return;
        var (wide, others) = rehearsal.IPv6.With(1);
        _subnets.Add((wide, others[0]));
    }

    /// <summary>Networks that the machine can only reach in containers while this runs.</summary>
    public IEnumerable<string> Subnets => _subnets.Select(s => s.Subnet);

    public string NameOf(Host host) => _areNamesPlain ? host.Name : $"{host.Datacenter}.{host.Name}";

    public Content Write()
    {
        var services = _topology.Hosts.GroupBy(h => h.Address, StringComparer.Ordinal).SelectMany(Services).ToList();
        if (ScrapeFiles.Create(_topology) is { } files)
            services.Add((Prometheus, Scraper(files)));
        var document = MapValue.InOrder(
            ("services", MapValue.InOrder(services)),
            ("networks", MapValue.InOrder((Network, NetworkOf()))),
            ("volumes", MapValue.InOrder(_volumes))
        );
        var comment =
            GeneratedComment.Text + string.Concat(_rehearsal.OmissionNotes.Select(o => "\nLeft out: " + o + "."));
        return new Content(ComposeWriter.Write(document, comment));
    }

    private MapValue NetworkOf()
    {
        var network = new List<(string, Value)>();
        if (!_rehearsal.IPv6.IsEmpty)
            network.Add(("enable_ipv6", ScalarValue.From(true)));
        if (_subnets.Count > 0)
            network.Add(
                (
                    "ipam",
                    MapValue.InOrder(
                        (
                            "config",
                            new ListValue([
                                .. _subnets.Select(s =>
                                    MapValue.InOrder(
                                        ("subnet", ScalarValue.From(s.Subnet)),
                                        ("gateway", ScalarValue.From(s.Gateway))
                                    )
                                ),
                            ])
                        )
                    )
                )
            );
        return MapValue.InOrder(network);
    }

    /// <summary>A container for each agent, and one for the proxy that all load balancers share.</summary>
    private IEnumerable<(string, Value)> Services(IEnumerable<Host> machine)
    {
        ImmutableArray<Host> hosts = [.. machine];
        var proxy = hosts.FirstOrDefault(h => h is LoadBalancer);
        ImmutableArray<Host> kept = hosts.RemoveAll(h => h is LoadBalancer && h != proxy);
        return kept.Select((host, i) => (NameOf(host), (Value)Service(host, hosts, i == 0)));
    }

    /// <param name="machine">All hosts on the same machine.</param>
    private MapValue Service(Host host, ImmutableArray<Host> machine, bool isFirst)
    {
        var service = host is Agent agent
            ? AgentService(agent)
            : BalancerService((LoadBalancer)host, machine.OfType<LoadBalancer>());
        // Consul's images otherwise switch to a user who can't read files of another user.
        service.Add(("user", ScalarValue.From("0")));
        service.Add(("restart", ScalarValue.From("on-failure")));
        if (!isFirst)
        {
            service.Add(("network_mode", ScalarValue.From("service:" + NameOf(machine[0]))));
            return MapValue.InOrder(service);
        }

        var vips = machine.OfType<LoadBalancer>().Select(b => b.Vip?.Text).OfType<string>().ToList();
        // Lets the proxy listen on the address even if another container has it.
        if (vips.Count > 0)
            service.Add(
                (
                    "sysctls",
                    MapValue.InOrder(
                        ($"net.{(Address.IsIPv4(vips[0]) ? "ipv4" : "ipv6")}.ip_nonlocal_bind", ScalarValue.From(1))
                    )
                )
            );
        service.Add(("networks", MapValue.InOrder((Network, NetworkSettings(host.Address)))));
        return MapValue.InOrder(service);
    }

    private MapValue NetworkSettings(string address)
    {
        if (Address.IsIPv4(address))
            return MapValue.InOrder(("ipv4_address", ScalarValue.From(address)));
        if (Address.IsIPv6(address))
            return MapValue.InOrder(("ipv6_address", ScalarValue.From(address)));
        var place = new List<(string, Value)> { ("aliases", ListValue.From([address])) };
        // Otherwise, Docker could assign the address of a host that starts later.
        if (_free.TryDequeue(out var free))
            place.Add(("ipv4_address", ScalarValue.From(free)));
        return MapValue.InOrder(place);
    }

    private List<(string, Value)> AgentService(Agent agent)
    {
        var install = agent.Install;
        var files = _rehearsal.IsInstalled ? StartScript.RootOf(_topology, agent) : $"./{agent.BundlePath}/rootfs";
        var mounts = new List<Value> { Mount(files + install.ConfigDir, install.ConfigDir) };
        if (_rehearsal.IsInstalled)
            mounts.AddRange(
                AgentFiles
                    .RequiredFiles(agent)
                    .Select(f => f.Path)
                    .Concat(_topology.GetCustomFiles(agent).Select(f => f.File.Path))
                    .Where(p => !StandardDirectories.IsBelow(p, install.ConfigDir))
                    .Distinct(StringComparer.Ordinal)
                    .Select(p => Mount(files + p, p))
            );
        foreach (var directory in AgentPaths.WritableDirectories(agent))
        {
            var volume = new List<(string, Value)> { ("type", ScalarValue.From("volume")) };
            if (directory == agent.DataDirectory)
            {
                volume.Add(("source", ScalarValue.From(NameOf(agent))));
                _volumes.Add((NameOf(agent), MapValue.Empty));
            }

            mounts.Add(MapValue.InOrder([.. volume, ("target", ScalarValue.From(directory))]));
        }

        return
        [
            ("image", ScalarValue.From(ImageOf(agent.Version))),
            ("entrypoint", ListValue.From(["consul"])),
            ("command", ListValue.From(["agent", "-config-dir=" + install.ConfigDir, .. WanFlags(agent)])),
            ("volumes", new ListValue([.. mounts])),
        ];
    }

    /// <summary>
    /// Containers have no address translation, so other datacenters must use the hosts' own addresses.
    /// </summary>
    private IEnumerable<string> WanFlags(Agent agent)
    {
        if (!agent.IsServer || _topology.AreSeparate || _topology.Agents.All(a => a.WanAddress is null))
            yield break;
        if (agent.WanAddress is not null)
            yield return "-advertise-wan=" + agent.Address;
        foreach (
            var other in _topology.Agents.Where(a =>
                a is { IsServer: true, WanAddress: not null } && a.Datacenter != agent.Datacenter
            )
        )
            yield return "-retry-join-wan=" + Address.WithPort(other.Address, other.Ports.SerfWan);
    }

    /// <param name="balancers">All load balancers that share the proxy.</param>
    private List<(string, Value)> BalancerService(LoadBalancer balancer, IEnumerable<LoadBalancer> balancers)
    {
        var directory = $"./{balancer.BundlePath}/rootfs/etc/{balancer.Software}";
        string[] command = balancer.IsHaproxy
            ? ["haproxy", "-W", "-db", "-f", "/etc/haproxy/haproxy.cfg"]
            : ["nginx", "-c", "/etc/consul-nginx.conf", "-g", "daemon off;"];
        var mounts = balancer.IsHaproxy
            ? new[] { Mount(directory, "/etc/haproxy") }
            :
            [
                Mount("./nginx.conf", "/etc/consul-nginx.conf"),
                Mount(directory + "/stream.d", "/etc/nginx/stream.d"),
                Mount(directory + "/modules-enabled", "/etc/nginx/modules-enabled"),
            ];
        // keepalived doesn't run here, so the first machine always has the shared address.
        List<string> vips =
        [
            .. balancers
                .Where(b => b.Vip is not null && _topology.SharingVip(b)[0].MachineId == b.MachineId)
                .Select(b => b.PublicAddress + (Address.IsIPv4(b.PublicAddress) ? "/32" : "/128"))
                .Distinct(StringComparer.Ordinal),
        ];
        foreach (var vip in vips)
            command = ["sh", "-c", WithVip, vip, .. command];
        var service = new List<(string, Value)>
        {
            ("image", ScalarValue.From(balancer.IsHaproxy ? "haproxy:lts-alpine" : "nginx:stable-alpine")),
            ("entrypoint", ListValue.From([command[0]])),
            ("command", ListValue.From(command[1..])),
            ("volumes", new ListValue([.. mounts])),
        };
        if (vips.Count > 0)
            service.Add(("cap_add", ListValue.From(["NET_ADMIN"])));
        return service;
    }

    private MapValue Scraper(ScrapeFiles files)
    {
        var service = new List<(string, Value)>
        {
            ("image", ScalarValue.From("prom/prometheus")),
            ("command", ListValue.From(["--config.file=/etc/consul-prometheus/prometheus.yml"])),
            (
                "volumes",
                new ListValue([
                    Mount("./prometheus", "/etc/consul-prometheus"),
                    .. files.Secrets.Select(f => Mount($"{StartScript.SecretsOf(_topology)}/{f.Source}", f.Path)),
                ])
            ),
            ("user", ScalarValue.From("0")),
        };
        service.Add(("networks", MapValue.InOrder((Network, NetworkSettings(Prometheus)))));
        return MapValue.InOrder(service);
    }

    /// <summary>The long form allows colons in paths, and doesn't create missing files as directories.</summary>
    private static MapValue Mount(string source, string target) =>
        MapValue.InOrder(
            ("type", ScalarValue.From("bind")),
            ("source", ScalarValue.From(source)),
            ("target", ScalarValue.From(target)),
            ("read_only", ScalarValue.From(true))
        );

    /// <summary>The name of the release with the characters that tags allow.</summary>
    private static string ImageOf(ConsulVersion version) =>
        (
            version.IsFips ? "hashicorp/consul-enterprise-fips"
            : version.IsEnterprise ? "hashicorp/consul-enterprise"
            : version.Has(Feature.PublishersImage) ? "hashicorp/consul"
            : "consul"
        )
        + ":"
        + version.ToString().Replace('+', '-');
}
