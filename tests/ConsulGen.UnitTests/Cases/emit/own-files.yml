# Files of the author's own: by level, for a load balancer too, values within the quotes of each syntax, one taken away.
# snapshot: */motd */etc/owner* */shelf */node1/install.conf#^file=
consul: { version: 1.21.4 }
agent: { client_addr: "127.0.0.1 ${address}" }
lint: { ignore: { api-without-acl: not what this case is about, connection-limit-behind-proxy: few come through it } }
vars: { owner: "O'Brien \"& sons\" $HOME", port: 9100 }
files:
  motd:
    dest: /etc/motd
    text: |
      {{ node_name }}, {{ role }} of {{ datacenter }}{% if agent %}, Consul {{ consul_version }}{% endif %}
      {%- for dc in datacenters %}
      {{ dc.name }}: {{ dc.servers | map: "address" | join: " " }}{% endfor %}
  owner-json: { dest: /etc/owner.json, text: '{ "owner": "{{ vars.owner }}", "port": {{ vars.port }} }' }
  owner-sh: { dest: "/etc/owner-${node_name}.sh", text: 'OWNER="{{ vars.owner }}"', mode: "0750", group: adm }
datacenters:
  dc1:
    servers:
      hosts:
        "node[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      files: { owner-json: null }
      hosts:
        web1: { address: 10.0.1.1, vars: { shelf: 7 }, files: { shelf: { dest: /etc/shelf, text: "{{ vars.shelf }}" } } }
    load_balancers:
      listeners: { servers: [http] }
      hosts:
        lb1: { address: 10.0.2.1 }
