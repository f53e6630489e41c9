# Not recorded: transcribed from agent/consul/autopilot.go of 1.10.1, where who led once keeps both gauges; the counter as recorded with 1.10.11.
# At 3 minutes s1 loses the leadership to s2, at 6 minutes s2 and s3 stop.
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
    values: 1x23 0x16
  - series: 'up{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x23 0x16
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 18+13x11 161x28
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x11 13+13x11 stale
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x23 stale
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x40
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x11 1x11 stale
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x23 stale
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x40
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x11 1x11 stale
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x23 stale
fire:
  - { at: 5m45s, alerts: {} }
  - { at: 9m, alerts: { ConsulAgentDown: 2, ConsulNoLeader: 1 } }
