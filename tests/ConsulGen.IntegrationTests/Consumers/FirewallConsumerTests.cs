namespace ConsulGen.Tests.Consumers;

/// <summary>nftables, firewalld and ufw load the hosts' files and filter real connections.</summary>
public class FirewallConsumerTests
{
    private const string DirectoryPath = "/etc/nftables.d/";

    public static TheoryData<string> Hosts =>
        BundleHost.With(f => f.StartsWith(DirectoryPath, StringComparison.Ordinal));

    [ConditionalTheory(Needs.Namespaces, "nft")]
    [MemberData(nameof(Hosts))]
    public void nft_can_load_the_table_repeatedly(string key)
    {
        var host = BundleHost.Of(key);
        using var directory = new ScratchDirectory();
        var file = directory.Write(
            "consul.nft",
            host.Read(host.Files.Single(f => f.StartsWith(DirectoryPath, StringComparison.Ordinal)))
        );

        const string Twice = "set -e; \"$1\" -c -f \"$2\"; \"$1\" -f \"$2\"; \"$1\" -f \"$2\"; \"$1\" list tables";
        var ran = Namespaces.Bash(Twice, Programs.Path("nft"), file);

        Assert.True(ran.ExitCode == 0, ran.Error);
        Assert.Equal("", ran.Error);
        Assert.Single(ran.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [ConditionalTheory(Needs.Namespaces, "nft", "python3")]
    [InlineData("firewalls/dc1/s1", "10.60.0.2", "8300/tcp 8301/tcp 8301/udp 8302/tcp 8302/udp 9000/tcp")]
    [InlineData("firewalls/dc1/s1", "10.60.1.8", "8300/tcp 8301/tcp 8301/udp 9000/tcp")]
    [InlineData("firewalls/dc1/s1", "10.60.1.9", "9000/tcp")]
    [InlineData("firewalls/dc1/s1", "192.0.2.3", "8300/tcp 8302/tcp 8302/udp 9000/tcp")]
    [InlineData("firewalls/dc1/s1", "10.60.9.9", "8500/tcp 9000/tcp")]
    [InlineData("firewalls/dc1/s1", "10.9.1.1", "9000/tcp")]
    [InlineData("firewalls/dc1/c1", "10.77.0.1", "8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewalls/dc1/c1", "10.9.1.1", "8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewalls/dc1/c1", "10.60.2.1", "8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewalls/dc1/c1", "10.60.0.1", "8301/tcp 8301/udp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewalls/dc1/lb2", "10.77.0.1", "8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewall-networks/dc1/nft", "10.1.2.3", "8500/tcp 8502/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewall-networks/dc1/nft", "192.0.2.9", "8500/tcp 8502/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewall-networks/dc1/nft", "192.0.2.10", "8502/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("datacenter-networks/dc1/a1", "10.1.77.1", "8300/tcp 8301/tcp 8301/udp 9000/tcp")]
    [InlineData("datacenter-networks/dc1/a1", "10.2.1.1", "9000/tcp")]
    public void nftables_allows_exactly_the_required_connections(string key, string from, string open)
    {
        Assert.Equal(
            open,
            WhoIsLetIn(key, DirectoryPath, from, PortsOf(key.Split('/')[2]), $"{Programs.Path("nft")} -f \"$2\"")
        );
    }

    /// <summary>The host's own zone opens port 9000 for another program, and closes all others.</summary>
    [ConditionalTheory(Needs.Namespaces, "firewalld", "firewall-cmd", "dbus-daemon", "python3")]
    [InlineData("firewalls/dc1/red", "10.60.0.1", "8301/tcp 8301/udp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewalls/dc1/red", "10.60.9.9", "8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("shared-address/dc1/lb1", "10.0.2.2", "112/vrrp 8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("shared-address/dc1/lb1", "10.0.1.9", "8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewall-networks/dc1/red", "10.1.2.3", "8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewall-networks/dc1/red", "192.0.2.9", "8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewall-networks/dc1/red", "192.0.2.10", "8600/tcp 8600/udp 9000/tcp")]
    [InlineData("datacenter-networks/dc2/b1", "10.2.77.1", "8301/tcp 8301/udp 9000/tcp")]
    public void firewalld_allows_exactly_the_required_connections(string key, string from, string open) =>
        Assert.Equal(
            open,
            WhoIsLetIn(
                key,
                "/etc/firewalld/policies/",
                from,
                "112 8301 8500 8600 9000",
                TestScript.Read("firewall/load-firewalld.sh")
            )
        );

    /// <summary>Runs the script twice, as after a change.</summary>
    [ConditionalTheory(Needs.Namespaces, "ufw", "iptables", "sysctl", "python3")]
    [InlineData("shared-address/dc1/lb2", "10.0.2.1", "112/vrrp 8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("shared-address/dc1/lb2", "10.0.1.9", "8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewall-networks/dc1/ufw", "192.0.2.5", "8500/tcp 8600/tcp 8600/udp 9000/tcp")]
    [InlineData("firewall-networks/dc1/ufw", "192.0.2.10", "8600/tcp 8600/udp 9000/tcp")]
    [InlineData("ufw-with-many-ports/dc1/s1", "10.0.0.2", "8301/tcp 8301/udp 9000/tcp")]
    [InlineData("datacenter-networks/dc1/web1", "10.1.77.1", "8301/tcp 8301/udp 9000/tcp")]
    public void ufw_allows_exactly_the_required_connections(string key, string from, string open) =>
        Assert.Equal(
            open,
            WhoIsLetIn(
                key,
                "-ufw",
                from,
                "112 8301 8500 8600 9000",
                """
                mount -t tmpfs none /run
                for place in /etc/ufw /lib/ufw /etc/default; do
                    mkdir -p "/run/own$place"
                    cp -a "$place/." "/run/own$place"
                    mount --bind "/run/own$place" "$place"
                done
                { ufw --force enable; ufw allow 9000/tcp; sh "$2"; ufw show added >/run/once; sh "$2"
                    ufw show added >/run/twice; } >/dev/null
                cmp /run/once /run/twice
                """
            )
        );

    /// <param name="place">A part of the file's path.</param>
    /// <param name="load">The command that loads the file <c>$2</c>.</param>
    private static string WhoIsLetIn(string key, string place, string from, string ports, string load)
    {
        var parts = key.Split('/');
        var inventory = Path.Join(Cases.DirectoryPath, $"emit/{parts[0]}.yml");
        var bundle = Inputs.Build(File.ReadAllText(inventory));
        var rules = bundle.Files.Single(f =>
            f.Path.StartsWith($"hosts/{parts[1]}/{parts[2]}/rootfs/", StringComparison.Ordinal)
            && f.Path.Contains(place, StringComparison.Ordinal)
        );
        using var directory = new ScratchDirectory();
        var (file, probe) = (
            directory.Write(Path.GetFileName(rules.Path), rules.Text),
            directory.Write("probe.py", Probe)
        );

        // Two connected machines. The protected one listens on all ports with both protocols.
        var ran = Namespaces.Bash(
            TestScript.Read("firewall/probe-ports.sh", ("LOAD_RULES", load)),
            from,
            file,
            probe,
            ports
        );

        Assert.True(ran.ExitCode == 0, ran.Error);
        return ran.Out.Trim();
    }

    /// <summary>All open ports of Consul, and one of another program.</summary>
    private static string PortsOf(string host) =>
        host[0] switch
        {
            's' or 'a' => "8300 8301 8302 8500 8502 8600 9000",
            'c' or 'n' => "8301 8500 8502 8600 9000",
            _ => "8500 8600 9000",
        };

    private const string Probe = """
        import select, socket, sys, time
        ports = [int(p) for word in sys.argv[2:] for p in word.split()]
        vrrp = 112 in ports
        ports = [p for p in ports if p != 112]
        udp = [p for p in ports if p in (8301, 8302, 8600)]
        there = '10.255.0.1'
        def sock(kind): return socket.socket(socket.AF_INET, kind)
        def raw(): return socket.socket(socket.AF_INET, socket.SOCK_RAW, 112)
        if sys.argv[1] == 'serve':
            keep = {}
            if vrrp:
                s = raw(); s.bind((there, 0)); keep[s.fileno()] = (s, True)
            for port in udp:
                s = sock(socket.SOCK_DGRAM); s.bind((there, port)); keep[s.fileno()] = (s, True)
            # The other end starts when the last port, 9000, is open.
            for port in ports:
                s = sock(socket.SOCK_STREAM); s.bind((there, port)); s.listen(); keep[s.fileno()] = (s, False)
            while True:
                for fd in select.select(list(keep), [], [])[0]:
                    s, is_udp = keep[fd]
                    if is_udp: s.sendto(b'x', s.recvfrom(99)[1])
                    else: s.accept()[0].close()
        # Until the other end serves: 9000 is closed for nobody.
        for _ in range(500):
            try: socket.create_connection((there, 9000), 0.2).close(); break
            except OSError: time.sleep(0.02)
        waiting = {}
        for port in ports:
            s = sock(socket.SOCK_STREAM); s.setblocking(False); s.connect_ex((there, port)); waiting[s] = f'{port}/tcp'
        asked = {}
        for port in udp:
            s = sock(socket.SOCK_DGRAM); s.connect((there, port)); s.send(b'x'); asked[s] = f'{port}/udp'
        if vrrp:
            s = raw(); s.connect((there, 0)); s.send(b'x'); asked[s] = '112/vrrp'
        # Long enough for a packet that a busy machine lost to be sent again.
        end, found = time.time() + 1.5, []
        while time.time() < end:
            r, w, _ = select.select(list(asked), list(waiting), [], 0.1)
            for s in w:
                if s.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0: found.append(waiting[s])
                del waiting[s]
            for s in r:
                name = asked.pop(s)
                # A refusal can be read too.
                try: s.recv(99); found.append(name)
                except OSError: pass
        print(*sorted(found))
        """;
}
