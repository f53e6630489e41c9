name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true, retry_interval: 2s, domain: consul.home.arpa, node_meta: { rack: a } }
lint: { ignore: { single-server: a small lab, systemd-required: systemd runs runit in the lab } }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        systemd1:
          address: 10.0.0.1
          dns_forward: unbound
          systemd: { Service: { ExecReload: /usr/local/bin/consul reload, EnvironmentFile: /etc/default/consul } }
    clients:
      hosts:
        supervisor1: { address: 10.0.1.1, dns_forward: dnsmasq, consul: { service_manager: supervisor } }
        runit1:
          address: 10.0.1.2
          dns_forward: systemd-resolved
          consul:
            service_manager:
              start: [sv, start, consul]
              stop: [sv, stop, consul]
              pid: [cat, /etc/service/consul/supervise/pid]
              log: [tail, -n, "200", /var/log/consul.log]
