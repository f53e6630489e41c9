# yaml-language-server: $schema=../schemas/inventory.schema.json
# The web UI and the API at https://consul.example.org, in the nginx that already serves the team's other sites on
# tools1. No agent opens its HTTP API to the network. docs/generate/ui.md explains `site`.
consulgen: 1
name: site
consul: { version: 2.1.1 }
gossip: true
tls: true
acl:
  api_tokens:
    colleagues: { policies: [builtin/global-read-only] }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      hosts:
        tools1:
          address: 10.0.1.1
          # The agent sees all users of the site as one address, and the default limit is 200 connections.
          agent: { limits: { http_max_conns_per_client: 1000 } }
          site:
            server_name: consul.example.org
            ssl_certificate: /etc/ssl/certs/consul.pem
            ssl_certificate_key: /etc/ssl/private/consul.key
            auth_basic_user_file: /etc/nginx/consul.htpasswd
            allow: [10.9.0.0/16]
