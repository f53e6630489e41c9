# Recorded every 15 s from three servers of Consul 1.10.11 with a retention time of 60 s, 30 s after their start: at 3 minutes the leader
# was killed, at 6 minutes one of the two others.
inventory: |
  consulgen: 1
  consul: { version: 1.10.11 }
  datacenters:
    dc1:
      servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
  prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
series:
  - series: 'up{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x43
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN 1x29
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN 0x29
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 0x13 9 15 21 27 33 40 46 52 58 64 70 72x18
  - series: 'consul_raft_leader_lastContact{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server", quantile="0.99"}'
    values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN 9982 57 74 35 10 94 59 51 77 49 54 NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN
      NaN NaN NaN NaN NaN NaN NaN
  - series: 'consul_raft_commitTime{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server", quantile="0.99"}'
    values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN 1.374 NaN 1.278 NaN 2.365 NaN NaN NaN 1.418 2.122 NaN NaN NaN NaN NaN NaN NaN NaN
      NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN
  - series: 'up{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 0x30
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 stale _x30
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 stale _x30
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 16 28 42 54 66 78 90 102 114 126 140 152 164 stale _x30
  - series: 'consul_raft_leader_lastContact{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server", quantile="0.99"}'
    values: 78 50 84 65 89 79 89 76 71 75 74 96 82 stale _x30
  - series: 'consul_raft_commitTime{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server", quantile="0.99"}'
    values: 1.456 NaN NaN 3.464 1.409 1.392 NaN 1.51 2.163 NaN 1.798 2.128 1.561 stale _x30
  - series: 'up{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x24 0x18
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 0x24 stale _x18
fire:
  - { at: 2m45s, alerts: {} }
  - { at: 5m45s, alerts: { ConsulAgentDown: 1 } }
  - { at: 9m, alerts: { ConsulAgentDown: 2, ConsulNoLeader: 1 } }
