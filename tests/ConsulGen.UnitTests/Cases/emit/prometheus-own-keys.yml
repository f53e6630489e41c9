# snapshot: prometheus/prometheus*.yml
consul: { version: 2.1.0 }
acl: true
agent: { client_addr: 0.0.0.0 }
prometheus:
  global:
    external_labels: { env: prod, shard: 1 }
    scrape_interval: 30s
    scrape_timeout: 12s
    evaluation_interval: 1m
  alertmanagers:
    - 10.0.9.1:9093
    - scheme: https
      path_prefix: /alerts
      basic_auth: { username: prometheus, password_file: /etc/prometheus/alerts.password }
      static_configs: [{ targets: [alerts.example.org] }]
  remote_write:
    - url: https://metrics.example.org/api/v1/write
      headers: { X-Scope-OrgID: platform }
      authorization: { credentials_file: /etc/prometheus/metrics.token }
      queue_config: { max_shards: 10 }
  jobs:
    fast: { tags: [fast], scrape_interval: 5s }
    web:
      tags: [web]
      metrics_path: /metrics?format=text
      params: { module: [a] }
      sample_limit: 5000
      body_size_limit: 10MB
      scrape_timeout: 20s
      honor_labels: true
      basic_auth: { username: prometheus, password_file: /etc/prometheus/web.password }
      tls_config: { server_name: web, min_version: TLS12 }
      relabel_configs: [{ source_labels: [node], target_label: instance, replacement: "${1}:80" }]
      metric_relabel_configs: [{ source_labels: [__name__], regex: go_.*, action: drop }]
datacenters:
  dc1:
    servers:
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
lint: { ignore: { lookup-finds-nothing: no instance is needed here } }
