# snapshot unit: */s1/*.service
# snapshot order: */s1/*.service#^(After|Wants|ExecStartPost|ReadWritePaths|RestrictAddressFamilies|Environment|WantedBy)=
# snapshot supervisor: */c1/*supervisor* */c1/install.conf
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, log_file: /var/log/consul/, log_rotate_max_files: 7 }
environment: { GOMAXPROCS: 4, GREETING: 'say "100%" to $USER\', NO_PROXY: "localhost,127.0.0.1", REMOVED: x }
lint: { ignore: { unit-need-not-created: "The hosts have these directories." } }
datacenters:
  dc1:
    environment: { REMOVED: null, VERSION: 1.10 }
    servers:
      systemd:
        Unit: { After: [network-online.target, time-sync.target], Wants: null }
        Service:
          Environment: HOST=%H
          ExecStartPost: /bin/true
          ReadWritePaths: [/var/lib/checks, /home/checks]
          RestrictAddressFamilies: AF_INET AF_NETLINK AF_UNIX
        Install: { WantedBy: shop.target }
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      consul: { service_manager: supervisor }
      hosts: { c1: { address: 10.0.1.1 } }
