# Each client says the same to another release: what is refused, warned about or let pass differs.
consul: { version: 1.10.11 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent:
        check_update_interval: 5m
      hosts:
        web1:
          address: 10.0.1.1
          consul: { version: 1.6.5 }
          agent:
            ui_content_path: /v1/
            ui: true
            ui_dir: /opt/ui
            alt_domain: service
            check_output_max_size: 0
            dns_config: { a_record_limit: -1 }
            non_voting_server: false
            segment: ""
            config_entries: { bootstrap: [{ kind: proxy-defaults, name: web }, { kind: mesh }, { kind: service-defaults }, { name: web }] }
            watches: [{ type: nodes, args: reload }, { type: Nodes, args: [a] }, { type: checks, service: a, state: passing, args: [a], handler: b }, { type: nodes, filter: "a == b", args: [a] }, { args: [a] }]
          services:
            web: { weights: { passing: 0, warning: 70000 }, tagged_addresses: { lan_ipv4: { address: "::1" } } }
        web2:
          address: 10.0.1.2
          consul: { version: 1.8.4 }
          agent:
            ui_content_path: "/a b/"
            cache: { entry_fetch_rate: 0, entry_fetch_max_burst: 0 }
            config_entries: { bootstrap: [{ kind: proxy-defaults, name: web }, { Kind: service-router }] }
            watches: [{ type: nodes, args: reload }, { type: nodes, handler_type: http }, { type: nodes, handler_type: http, http_handler_config: {} }, { type: nodes, handler_type: shell }]
            check: { serviceid: web, interval: 5s, tcp: "127.0.0.1:1", name: a, header: { Accept: "text/plain" } }
          services:
            web: { tagged_addresses: { lan_ipv4: { address: "::1" }, lan_ipv6: { address: 10.0.0.9 }, wan_ipv6: { address: 10.0.0.9 } } }
        web3:
          address: 10.0.1.3
          consul: { version: 1.10.11 }
          agent:
            config_entries: { bootstrap: [{ kind: service-defaults }, { kind: mesh }, { kind: jwt-provider, name: a, json_web_key_set: { remote: { uri: "https://idp/keys" } } }] }
            rpc: { enable_streaming: true }
            ui_config: { metrics_provider: "A b", metrics_provider_options_json: "{", dashboard_url_templates: { Service: "/x" }, metrics_proxy: { path_allowlist: [api, "/api?a=b", "/api/v1/query"] } }
            segment: alpha
            version: "9"
            check: { tcp: "127.0.0.1:1", interval: 10s, output_max_size: -1 }
            service: { port: 5 }
          services:
            web: { namespace: team-a, meta: { "${zone}": b } }
        web4:
          address: 10.0.1.4
          consul: { version: 1.16.3 }
          agent:
            performance: { grpc_keepalive_interval: 500ms, grpc_keepalive_timeout: 1s }
            server_rejoin_age_max: 5h
            raft_logstore: { wal: { segment_size_mb: 4096 } }
            config_entries: { bootstrap: [{ kind: jwt-provider, name: a, json_web_key_set: { remote: { uri: "https://idp/keys" } } }] }
            watches: [{ type: nodes, filter: "a == b", args: [a] }]
          services:
            web: { checks: [{ ttl: 5s, failures_before_warning: 3, failures_before_critical: 2 }, { ttl: 5s, failures_before_warning: 1 }, { ttl: 5s, failures_before_warning: 2, failures_before_critical: 2 }] }
        web5:
          address: 10.0.1.5
          consul: { version: 1.10.11+ent }
          agent: { segment: alpha, license_path: /etc/consul.hclic }
          services:
            web: { namespace: team-a }
