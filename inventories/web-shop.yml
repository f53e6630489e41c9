# yaml-language-server: $schema=../schemas/inventory.schema.json
# nginx gets its backends from consul-template, the web service finds its database through DNS, and Prometheus scrapes
# the web service. With `uses`, `plan` knows who a change affects. docs/integrations/apps.md has the unit for
# consul-template.
consulgen: 1
name: web-shop
consul: { version: 2.1.1 }
gossip: true
tls: { https: true }
acl: true
agent: { addresses: { https: "127.0.0.1 ${address}" } } # for Prometheus
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      groups:
        nginx:
          hosts: { nginx1: { address: 10.0.1.1 } }
          apps:
            consul-template:
              uses: { services: [web] }
              files:
                templates.hcl:
                  action: reload
                  text: |
                    template {
                      destination = "/etc/nginx/conf.d/backends.conf"
                      exec { command = ["systemctl", "try-reload-or-restart", "nginx"] }
                      contents = <<END
                    upstream web { {% raw %}{{ range service "web" }}
                      server {{ .Address }}:{{ .Port }};{{ else }}
                      server 127.0.0.1:1 down;{{ end }}{% endraw %}
                    }
                    END
                    }
        web:
          hosts: { "web[1:2]": { address: "10.0.2.[1:2]" } }
          dns_forward: unbound
          uses: { services: [postgres] } # as postgres.service.consul
          services:
            web: { port: 8080, tags: [metrics], checks: [{ http: "http://${address}:${port}/health", interval: 5s }] }
        database:
          hosts: { db1: { address: 10.0.3.1 } }
          services:
            postgres: { port: 5432, checks: [{ tcp: "${address}:${port}", interval: 5s }] }
prometheus:
  scrape_agents: true
  alerts: true
  alertmanagers: ["10.0.9.1:9093"]
  jobs: { web: { tags: [metrics] } }
