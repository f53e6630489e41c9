# Each option of a site, and each way to reach the agents: HTTPS of other hosts, HTTPS on the host, and a Unix socket.
# snapshot: */zz-* */install.conf#nginx|site|binds|selinux|team_path|openssl|nginx.*ca.pem README.md#Serves|openssl|^Open
# snapshot: */api/*/consul.hcl#^ui|^node_name */secure/*/consul.hcl#^ui|^node_name
consul: { version: 1.21.4 }
tls: { https: true }
acl: true
agent: { limits: { http_max_conns_per_client: 1000 }, domain: corp }
datacenters:
  east:
    servers:
      ui: true
      agent: { max_query_time: 20m }
      hosts: { "s[1:3]": { address: "fd00::[1:3]" } }
    clients:
      hosts:
        secure:
          address: "fd00::11"
          os_family: redhat
          consul: { unit: consul-client }
          agent: { ports: { http: -1 } }
          site: { listen: 8080 default_server, auth_basic_user_file: /etc/nginx/users }
          files: { users: { dest: /etc/nginx/users, text: "" } }
        api:
          address: "fd00::12"
          ui: false
          agent: { addresses: { http: "unix:///run/consul/http.sock" }, unix_sockets: { group: "33", mode: "0660" } }
          site: { server_name: api.example.org, deny_paths: /ui/ }
    load_balancers:
      listeners: { servers: [https] }
      hosts: { lb1: { address: "fd00::21" } }
      site:
        server_name: [Consul.example.org, "${datacenter}.example.org"]
        listen: 8443
        ssl_certificate: /etc/ssl/certs/consul.pem
        ssl_certificate_key: /etc/ssl/private/consul.key
        ssl_protocols: [TLSv1.3]
        auth_basic_user_file: /etc/nginx/consul.htpasswd
        allow: [10.9.0.0/16, "fd09::/64"]
        deny_paths: [/v1/agent/, /v1/snapshot]
        include: [/etc/nginx/snippets/sso.conf, /etc/nginx/snippets/acme.conf]
lint: { ignore: { api-unencrypted: a test, restriction-bypassed: a test } }
