# The password of a load balancer's site doesn't travel on to the agents in plain text.
# snapshot: */zz-*#password.on|Authorization|proxy_pass
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
firewall: nftables
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    load_balancers:
      hosts: { lb1: { address: 10.0.0.11 } }
      site:
        server_name: consul.example.org
        ssl_certificate: /etc/ssl/certs/consul.pem
        ssl_certificate_key: /etc/ssl/private/consul.key
        auth_basic_user_file: /etc/nginx/consul.htpasswd
