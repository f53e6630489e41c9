# Custom files in the directories of other programs, with the variables that describe other hosts.
# snapshot: */own.* */70-own.conf */notes.txt */peers */c1/install.conf#^file= */lb?/install.conf#^(file|extra_unit)=
# snapshot: README.md#^\|.`/etc
consul: { version: 1.18.2 }
agent: { data_dir: /var/lib/agent, primary_datacenter: hill, client_addr: 0.0.0.0, node_name: "n-${node_name}" }
datacenters:
  hill:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]", zone: "rack-[1:3]" } } }
    clients:
      hosts:
        c1:
          address: 10.0.1.1
          services: { web-1: { name: web, port: 80 } }
          files:
            extra:
              dest: /etc/consul.d/notes.txt
              text: "{{ name }} {{ agent.data_dir }} {{ services | map: 'id' | join }}"
            kernel: { dest: /etc/sysctl.d/70-own.conf, text: "vm.swappiness = 7" }
            masq: { dest: /etc/dnsmasq.d/own.conf, text: "# {{ datacenters[0].servers | map: 'zone' | join: ' ' }}" }
            stub: { dest: /etc/unbound/own.conf, text: "# {{ datacenters[0].servers | map: 'node_name' | join: '' }}" }
            peers:
              dest: /etc/peers
              text: |
                {% for dc in datacenters %}{{ dc.name }}: {{ dc.clients | map: "address" | join: " " }}
                {{ dc.clients | map: "managed" | join: " " }}, {{ dc.load_balancers | map: "address" | join: " " }}
                {% endfor %}
        stranger: { address: 10.0.1.2, managed: false }
    load_balancers:
      listeners: { servers: [http] }
      hosts:
        lb1: { address: 10.0.2.1, files: { limits: { dest: /etc/nginx/own.conf, text: "# {{ role }}" } } }
        lb2:
          address: 10.0.2.2
          software: haproxy
          files: { errors: { dest: /etc/haproxy/own.http, text: "{{ address }}" } }
  dale:
    servers: { hosts: { "t[1:3]": { address: "10.1.0.[1:3]" } } }
lint:
  ignore:
    api-without-acl: another topic
    connection-limit-behind-proxy: another topic
