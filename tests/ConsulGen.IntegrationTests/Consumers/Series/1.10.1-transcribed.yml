# Not recorded: transcribed from agent/consul/autopilot.go of 1.10.1, whose followers show the first value of both gauges, 0; the counter as
# recorded with 1.10.11. All is well.
inventory: |
  consulgen: 1
  consul: { version: 1.10.1 }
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
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 18+13x40
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x40
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x40
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x40
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x40
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x40
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x40
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x40
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x40
fire:
  - { at: 9m, alerts: {} }
