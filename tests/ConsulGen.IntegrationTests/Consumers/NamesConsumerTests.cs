namespace ConsulGen.Tests.Consumers;

/// <summary>DNS resolvers forward only Consul's names to the agent.</summary>
public class NamesConsumerTests
{
    private const string Dnsmasq =
        "dnsmasq --test -C \"$1\" 2>/dev/null && exec dnsmasq -d -C \"$1\" --no-resolv --no-hosts --pid-file=";

    private const string Unbound = """
        unbound-checkconf "$1" >/dev/null || exit
        printf 'include: "%s"\nserver:\n username: ""\n chroot: ""\n pidfile: ""\n' "$1" >"$1.all"
        printf ' use-syslog: no\n do-daemonize: no\n' >>"$1.all"
        exec unbound -d -c "$1.all"
        """;

    [ConditionalTheory(Needs.Namespaces, "dnsmasq", "python3")]
    [InlineData("s1/rootfs/etc/dnsmasq.d/consul.conf", "consul")]
    public void dnsmasq_asks_the_agent(string file, string domains) => Asks(Dnsmasq, file, domains);

    [ConditionalTheory(Needs.Namespaces, "unbound", "unbound-checkconf", "python3")]
    [InlineData("c1/rootfs/etc/unbound/unbound.conf.d/consul.conf", "consul corp.example")]
    public void unbound_asks_the_agent(string file, string domains) => Asks(Unbound, file, domains);

    /// <summary>systemd-resolved already uses port 53 of 127.0.0.53.</summary>
    [ConditionalTheory(Needs.Namespaces, "dnsmasq", "python3")]
    [InlineData("s1/rootfs/etc/dnsmasq.d/consul.conf", "consul")]
    public void dnsmasq_starts_beside_systemd_resolved(string file, string domains) =>
        Asks(
            """
            mount -t tmpfs none /run
            python3 -c '
            import socket, time
            kept = [socket.socket(socket.AF_INET, kind) for kind in (socket.SOCK_DGRAM, socket.SOCK_STREAM)]
            for s in kept: s.bind(("127.0.0.53", 53))
            kept[1].listen()
            open("/run/stub", "w")
            time.sleep(600)' &
            until [[ -e /run/stub ]]; do sleep 0.05; done
            """
                + "\n"
                + Dnsmasq,
            file,
            domains
        );

    /// <summary>By default, unbound doesn't ask again for more than 5 minutes.</summary>
    [ConditionalTheory(Needs.Namespaces, "unbound", "unbound-checkconf", "dig")]
    [ConsulSince("1.10.11")]
    public void unbound_soon_asks_an_agent_that_was_off(string version)
    {
        var bundle = Inputs.Build(Cases.Inventory("emit", "names"));
        using var directory = new ScratchDirectory();
        var config = directory.Write(
            "consul.conf",
            bundle.Text("hosts/dc1/c1/rootfs/etc/unbound/unbound.conf.d/consul.conf")
        );

        var ran = Namespaces.Bash(
            "ip link set lo up; ("
                + Unbound
                + ") >&2 &\n"
                + TestScript.Read("dns/agent-outage.sh"),
            config,
            ConsulBinaries.Path(version)
        );

        Assert.InRange(int.Parse(ran.Out, System.Globalization.CultureInfo.InvariantCulture), 0, 150);
    }

    /// <summary>Follows <c>docs/integrations/dns.md</c>. The addresses appear after unbound has started.</summary>
    [ConditionalTheory(Needs.Namespaces, "unbound", "unbound-checkconf", "dig")]
    [InlineData("127.0.0.1", "127.0.0.1")]
    [InlineData("172.17.0.1", "169.254.1.1")]
    public void unbound_answers_the_host_and_its_containers(string client, string server)
    {
        using var directory = new ScratchDirectory();

        var ran = Namespaces.Bash(
            """
            ip link set lo up
            { echo server:; grep '^| unbound' "$2" | grep -o '`[^`]*`' | tr -d '`'; } >"$1"
            (
            """
                + Unbound
                + ") >&2 &\n"
                + """
                for _ in {1..100}; do ss -Hlun | grep -q :53 && break; sleep 0.1; done
                ip link add docker0 up type bridge
                ip address add 172.17.0.1/16 dev docker0
                ip address add 169.254.1.1/32 dev lo
                dig +short -b "$3" "@$4" localhost
                """,
            directory["docker.conf"],
            Repository.PathOf("docs/integrations/dns.md"),
            client,
            server
        );

        Assert.Equal("127.0.0.1\n", ran.Out);
    }

    private static void Asks(string resolver, string file, string domains)
    {
        var bundle = Inputs.Build(Cases.Inventory("emit", "names"));
        using var directory = new ScratchDirectory();
        var config = directory.Write("consul.conf", bundle.Files.Single(f => f.Path == "hosts/dc1/" + file).Text);

        var ran = Namespaces.Bash(
            "ip link set lo up; (" + resolver + ") >&2 & exec python3 \"$2\" $3",
            config,
            directory.Write("dns.py", Agent),
            domains
        );

        Assert.True(ran.ExitCode == 0, ran.Error);
        Assert.Equal(
            string.Concat(domains.Split(' ').Select(d => $"web.service.{d} is 10.1.2.3\n"))
                + "asked for elsewhere: False\n",
            ran.Out
        );
    }

    /// <summary>A DNS server for the agent, and a client that first asks for another name.</summary>
    private const string Agent = """
        import socket, sys, threading, time
        def question(name): return b''.join(bytes([len(l)]) + l.encode() for l in name.split('.')) + b'\0\0\1\0\1'
        asked = []
        def agent():
            at = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            at.bind(('127.0.0.1', 8600))
            while True:
                data, client = at.recvfrom(4096)
                end = data.index(b'\0', 12) + 5
                asked.append(data[12:end].lower())
                is_address = data[end - 4:end] == b'\0\1\0\1' and b'service' in asked[-1]
                answer = b'\xc0\x0c\0\1\0\1\0\0\0\0\0\4\x0a\1\2\3' if is_address else b''
                at.sendto(data[:2] + b'\x85\x80\0\1\0' + (b'\1' if answer else b'\0') + b'\0\0\0\0'
                          + data[12:end] + answer, client)
        threading.Thread(target=agent, daemon=True).start()
        client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        client.settimeout(0.3)
        client.connect(('127.0.0.1', 53))
        def ask(name, number):
            for attempt in range(200):
                try:
                    client.send(bytes([0, number]) + b'\1\0\0\1\0\0\0\0\0\0' + question(name))
                    while True:
                        data = client.recv(4096)
                        if data[1] == number: return data
                except OSError: time.sleep(0.1)
            sys.exit('the resolver does not answer')
        first = 'web.service.' + sys.argv[1]
        ask(first, 1)
        client.send(b'\0\2\1\0\0\1\0\0\0\0\0\0' + question('elsewhere.example.org'))
        for i, domain in enumerate(sys.argv[1:]):
            data = ask('web.service.' + domain, 3 + i)
            print('web.service.' + domain, 'is', '10.1.2.3' if b'\x0a\1\2\3' in data else data)
        print('asked for elsewhere:', any(b'elsewhere' in a for a in asked))
        """;
}
