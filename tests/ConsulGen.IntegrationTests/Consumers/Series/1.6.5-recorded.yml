# Recorded every 15 s from three servers of Consul 1.6.5 with a retention time of 60 s, 30 s after their start: at 3 minutes the leader
# was killed, at 6 minutes one of the two others.
inventory: |
  consulgen: 1
  consul: { version: 1.6.5 }
  datacenters:
    dc1:
      servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
  prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
series:
  - series: 'up{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x43
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: _x14 0x14 stale _x14
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: _x14 0x14 stale _x14
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: _x14 10 22 34 46 58 70 82 94 106 118 132 136x3 stale _x14
  - series: 'consul_raft_leader_lastContact{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server", quantile="0.99"}'
    values: _x14 12399 27215 42033 56785 71542 86235 101045 115743 130533 145390 162649 NaN NaN NaN NaN stale _x14
  - series: 'consul_raft_commitTime{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server", quantile="0.99"}'
    values: _x14 NaN 1.159 1.529 1.358 1.298 1.506 NaN 1.394 NaN NaN NaN NaN NaN NaN stale _x15
  - series: 'up{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 0x30
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 stale _x30
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 stale _x30
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 18 32 44 56 68 80 92 104 116 130 142 154 166 stale _x30
  - series: 'consul_raft_leader_lastContact{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server", quantile="0.99"}'
    values: 79 64 79 88 84 72 93 83 68 59 84 60 84 stale _x30
  - series: 'consul_raft_commitTime{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server", quantile="0.99"}'
    values: 1.06 NaN NaN 2.84 1.701 NaN NaN 2.14 NaN NaN NaN 2.244 NaN stale _x30
  - series: 'up{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x24 0x18
fire:
  - { at: 2m45s, alerts: {} }
  - { at: 5m45s, alerts: { ConsulAgentDown: 1, ConsulUnhealthy: 1 } }
  - { at: 9m, alerts: { ConsulAgentDown: 2, ConsulNoLeader: 1 } }
