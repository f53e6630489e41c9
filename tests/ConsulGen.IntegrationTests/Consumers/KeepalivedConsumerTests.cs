namespace ConsulGen.Tests.Consumers;

/// <summary>Load balancers with a shared address, each on its own machine.</summary>
public class KeepalivedConsumerTests
{
    private const string Stream = "/usr/lib/nginx/modules/ngx_stream_module.so";

    private const string Functions = $$"""
        module='load_module {{Stream}}; master_process off; daemon off; error_log stderr; events {}'
        balance() { # MACHINE ADDRESS
            local root=$scratch/$1
            machine "$1" "$2"
            sed -i "s,\"/etc/nginx/,\"$root/etc/nginx/," "$root"/etc/nginx/modules-enabled/*
            echo "$module pid $root/pid; include $root/etc/nginx/modules-enabled/*.conf;" >$root/nginx.conf
            # keepalived runs no script from a folder where others may write.
            on "$1" unshare --mount bash -c '
                cd "$0"
                mount --bind usr/local/sbin /usr/local/sbin
                mount --bind etc/keepalived /etc/keepalived
                mount -t tmpfs none /run
                sysctl -q -p etc/sysctl.d/*
                nginx -c "$0/nginx.conf" -e stderr &
                /usr/local/sbin/consul-vip prepare &&
                    exec keepalived --dont-fork --log-console' "$root" >$root/log 2>&1 &
        }

        """;

    [ConditionalTheory(Needs.Root, "nginx", Stream, "keepalived")]
    [InlineData("host-services/dc1/lb1", "host-services/dc1/lb2")]
    public void the_address_moves_when_the_first_load_balancer_fails(string first, string second)
    {
        using var machines = NamespaceMachines.OfRoot();
        foreach (var host in new[] { first, second }.Select(BundleHost.Of))
        {
            Directory.CreateDirectory(machines[host.Name]);
            host.InstallInto(machines[host.Name]);
            File.WriteAllText(machines[host.Name] + "/etc/keepalived/consul.password", "the same on both");
        }

        machines.Do(
            Functions
                + """
                machine web1 10.20.1.1
                machine client 10.20.9.9
                answer="return 'HTTP/1.0 200 OK\r\n\r\n\"\$remote_addr:1\"';"
                echo "$module pid $scratch/web1/pid; stream { server { listen 8500; $answer } }" \
                    >$scratch/web1/nginx.conf
                on web1 nginx -c "$scratch/web1/nginx.conf" -e stderr >$scratch/web1/log 2>&1 &
                ask() { exec 3<>/dev/tcp/10.20.2.100/8500 && printf 'GET / HTTP/1.0\r\n\r\n' >&3 && tail -n 1 <&3; }
                export -f ask
                comes_through() { until [[ $(on client timeout 5 bash -c ask 2>/dev/null) == "\"$1:1\"" ]]; do
                    sleep 0.2; done; }
                balance lb1 10.20.2.1
                balance lb2 10.20.2.2
                """
        );

        machines.Do("comes_through 10.20.2.1");
        machines.Do("ip link set vlb1 down; comes_through 10.20.2.2");

        // Without its proxy, the machine gives up the address.
        machines.Do(
            "kill $(<$scratch/lb2/pid); while on lb2 $scratch/lb2/usr/local/sbin/consul-vip check http 8500; do sleep "
                + "0.2; done"
        );
    }

    /// <summary>nginx is silent while it tries one server after the other. That must not look healthy.</summary>
    [ConditionalTheory(Needs.Root, "nginx", Stream, "keepalived", "openssl", "curl", "nft")]
    [InlineData(5)]
    public void the_address_stays_away_from_a_load_balancer_that_reaches_no_server(int servers)
    {
        using var machines = NamespaceMachines.OfRoot();
        var bundle = Inputs.Build(
            $$"""
            consul: { version: 1.18.2 }
            agent: { client_addr: 0.0.0.0 }
            tls: { https: true }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:{{servers}}]": { address: "10.0.0.[1:{{servers}}]" } } }
                load_balancers:
                  vip: 10.0.0.100
                  listeners: { servers: [https] }
                  hosts: { "lb[1:2]": { address: "10.0.0.[11:12]" } }
            """
        );
        foreach (var file in bundle.Files.Where(f => f.Path.StartsWith("hosts/dc1/lb", StringComparison.Ordinal)))
        {
            var path = machines[file.Path["hosts/dc1/".Length..].Replace("/rootfs", "", StringComparison.Ordinal)];
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, file.Text);
        }

        machines.Do(
            Functions
                + $$"""
                chmod 755 $scratch/lb?/usr/local/sbin/consul-vip
                machine servers 10.0.0.1
                machine client 10.0.9.9
                for i in {2..{{servers}}}; do on servers ip addr add 10.0.0.$i/32 dev eth0; done
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout $scratch/key \
                    -out $scratch/cert 2>/dev/null
                answer="ssl_certificate $scratch/cert; ssl_certificate_key $scratch/key;"
                answer+=" access_log off; return 200 \$remote_addr;"
                echo "$module pid $scratch/servers/pid; http { server { listen 8501 ssl; $answer } }" \
                    >$scratch/nginx.conf
                on servers nginx -c $scratch/nginx.conf -e stderr >$scratch/servers/log 2>&1 &
                balance lb1 10.0.0.11
                balance lb2 10.0.0.12
                ask() { on client curl -sk -m 4 https://10.0.0.100:8501/; }
                comes_through() { for i in {1..200}; do [[ $(ask) != "$1" ]] || return 0; sleep 0.2; done; return 1; }
                comes_through 10.0.0.11
                """
        );

        machines.Do(
            """
            on lb1 nft \
                'table ip cut { chain out { type filter hook output priority 0; ip daddr 10.0.0.1-10.0.0.5 drop; }; }'
            comes_through 10.0.0.12
            """
        );
        var lost = machines.Do(
            """
            end=$((SECONDS + 40))
            while ((SECONDS < end)); do ask >/dev/null || echo "curl: $?"; sleep 0.5; done
            """
        );
        Assert.Equal("", lost);
        machines.Do("on lb1 nft delete table ip cut; comes_through 10.0.0.11");
    }
}
