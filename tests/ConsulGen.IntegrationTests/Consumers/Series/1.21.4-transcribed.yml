# Not recorded: transcribed from agent/consul/leader.go and autopilot.go of 1.12.3 to 1.16.4, where every server reports whether it leads and
# what its own autopilot sees. At 3 minutes the leader goes, at 6 minutes one of the two others.
inventory: |
  consulgen: 1
  consul: { version: 1.21.4 }
  datacenters:
    dc1:
      servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
  prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
series:
  - series: 'up{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x11 0x27
  - series: 'up{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x39
  - series: 'up{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x23 0x15
  - series: 'consul_server_isLeader{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x11 stale
  - series: 'consul_server_isLeader{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 0x11 1x11 0x15
  - series: 'consul_server_isLeader{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x23 stale
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x11 stale
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x11 0x27
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x11 0x11 stale
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x11 stale
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x11 0x27
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x11 0x11 stale
fire:
  - { at: 2m45s, alerts: {} }
  - { at: 5m45s, alerts: { ConsulAgentDown: 1, ConsulUnhealthy: 1 } }
  - { at: 9m, alerts: { ConsulAgentDown: 2, ConsulNoLeader: 1 } }
