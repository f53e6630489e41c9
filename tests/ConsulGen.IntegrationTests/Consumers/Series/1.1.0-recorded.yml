# Recorded every 15 s from three servers of Consul 1.1.0 with a retention time of 60 s, 30 s after their start: at 3 minutes the leader
# was killed, at 6 minutes one of the two others.
inventory: |
  consulgen: 1
  consul: { version: 1.1.0 }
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
    values: _x14 10 24 36 48 60 72 84 96 108 120 132 136x3 stale _x14
  - series: 'consul_raft_leader_lastContact{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server", quantile="0.99"}'
    values: _x14 12339 29583 44371 59165 73964 88649 103395 118133 132955 147625 162470 NaN NaN NaN NaN stale _x14
  - series: 'consul_raft_commitTime{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server", quantile="0.99"}'
    values: _x14 NaN 1.088 1.527 NaN 1.712 1.459 NaN NaN NaN NaN NaN NaN NaN NaN stale _x15
  - series: 'up{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 0x30
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 stale _x30
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 stale _x30
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 18 30 42 54 66 78 92 104 116 128 140 152 164 stale _x30
  - series: 'consul_raft_leader_lastContact{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server", quantile="0.99"}'
    values: 85 73 78 61 73 72 84 80 51 73 68 70 81 stale _x30
  - series: 'consul_raft_commitTime{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server", quantile="0.99"}'
    values: 1.194 NaN 2.097 1.925 NaN 1.491 1.555 2.588 2.976 1.843 1.407 1.551 2.013 stale _x30
  - series: 'up{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x24 0x18
fire:
  - { at: 2m45s, alerts: {} }
  - { at: 5m45s, alerts: { ConsulAgentDown: 1, ConsulUnhealthy: 1 } }
  - { at: 9m, alerts: { ConsulAgentDown: 2, ConsulNoLeader: 1 } }
