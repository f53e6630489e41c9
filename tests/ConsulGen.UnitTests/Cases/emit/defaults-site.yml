# A site with only a name, on an agent's host and on a load balancer. The agent gets the UI, but opens no port.
# snapshot: */zz-* */s1/*/consul.hcl#^ui|^addresses|^client_addr
# snapshot: */install.conf#nginx|site|binds|selinux|os_family README.md#Serves|^-.nginx|^Open
consul: { version: 1.21.4 }
acl: true
lint: { ignore: { single-server: a small example } }
agent: { limits: { http_max_conns_per_client: 1000 } }
datacenters:
  dc1:
    servers:
      site: { server_name: consul.example.org }
      hosts: { s1: { address: 10.0.0.1 } }
    clients:
      ui: true
      hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } }
    load_balancers:
      site: { server_name: clients.example.org }
      listeners: { clients: [http] }
      hosts: { lb1: { address: 10.0.2.1 } }
