# Not recorded: transcribed from agent/metrics.go and agent/consul/leader_metrics.go of 1.11.0, which count down in seconds; only the leader knows
# the root. The
# client's certificate is of three days, given out and renewed by the servers; s2 has none and shows 0, that of s3 has ended.
inventory: |
  consulgen: 1
  consul: { version: 1.18.2 }
  agent:
    verify_outgoing: true
    ca_file: /etc/consul.d/ca.pem
  datacenters:
    dc1:
      servers:
        agent: { cert_file: /etc/consul.d/a.pem, key_file: /etc/consul.d/a-key.pem, verify_incoming: true, auto_encrypt: { allow_tls: true } }
        hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
      clients:
        agent: { auto_encrypt: { tls: true } }
        hosts: { c1: { address: 10.0.0.9 } }
  prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
series:
  - series: 'up{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x40
  - series: 'consul_server_isLeader{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x40
  - series: 'consul_agent_tls_cert_expiry{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 604900-15x40
  - series: 'consul_agent_tls_cert_expiry{datacenter="dc1", instance="10.0.0.9:8500", job="consul", node="c1", role="client"}'
    values: 200000-15x40
  - series: 'consul_agent_tls_cert_expiry{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x40
  - series: 'consul_agent_tls_cert_expiry{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: -60-15x40
  - series: 'consul_mesh_active_root_ca_expiry{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 300000000-15x40
  - series: 'consul_mesh_active_root_ca_expiry{datacenter="dc1", instance="10.0.0.9:8500", job="consul", node="c1", role="client"}'
    values: 0x40
fire:
  - { at: 2m, alerts: {} }
  - { at: 9m, alerts: { ConsulCertificateExpires: 2 } }
