# snapshot: *keepalived* */60-consul-vip.conf */lb1/*/consul-vip */six1/*/consul-vip */consul-lb.xml *-ufw */lb1/*/stream.d/* */lb3/*/stream.d/* */six1/*/haproxy.cfg
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
secrets: { vip_password: { file: /etc/keepalived/consul.password } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients: { hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } } }
    load_balancers:
      vip: 10.0.2.100
      listeners: { servers: [http], clients: [dns] }
      hosts:
        lb1: { address: 10.0.2.1, firewall: firewalld }
        lb2: { address: 10.0.2.2, firewall: ufw }
        lb3: { address: 10.0.2.3, vip: null }
        "six[1:2]": { address: "fd00::[1:2]", vip: "fd00::100", software: haproxy, listeners: { servers: [server], clients: null } }
prometheus: { jobs: { node: { tags: [metrics] } } }
lint: { ignore: { undeclared-service: no instance is needed here, api-without-acl: not what this case is about, gossip-behind-proxy: for old agents } }
