# Not recorded: transcribed as the other one of 1.21.4. Each minute another server leads.
inventory: |
  consulgen: 1
  consul: { version: 1.21.4 }
  datacenters:
    dc1:
      servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
  prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
series:
  - series: 'up{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x40
  - series: 'up{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x40
  - series: 'up{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x40
  - series: 'consul_server_isLeader{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x3 0x7 1x3 0x7 1x3 0x7 1x3
  - series: 'consul_server_isLeader{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x3 1x3 0x7 1x3 0x7 1x3 0x7
  - series: 'consul_server_isLeader{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x7 1x3 0x7 1x3 0x7 1x3 0x3
fire:
  - { at: 9m, alerts: { ConsulLeaderFlaps: 1 } }
