# Recorded every 15 s from three servers of Consul 1.8.4 with a retention time of 60 s, 30 s after their start: at 3 minutes the leader
# was killed, at 6 minutes one of the two others.
inventory: |
  consulgen: 1
  consul: { version: 1.8.4 }
  datacenters:
    dc1:
      servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
  prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
series:
  - series: 'up{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: 1x43
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: _x14 1x10 0x3 stale _x14
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: _x14 0x14 stale _x14
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server"}'
    values: _x14 9 15 21 27 33 40 46 52 58 64 70 72x3 stale _x14
  - series: 'consul_raft_leader_lastContact{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server", quantile="0.99"}'
    values: _x14 9927 57 30 40 74 75 57 84 64 56 59 NaN NaN NaN NaN stale _x14
  - series: 'consul_raft_commitTime{datacenter="dc1", instance="10.0.0.1:8500", job="consul", node="s1", role="server", quantile="0.99"}'
    values: _x14 1.259 0.973 1.472 NaN 1.711 NaN 4.068 1.396 1.134 NaN NaN NaN NaN stale _x16
  - series: 'up{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 0x30
  - series: 'consul_autopilot_healthy{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 stale _x30
  - series: 'consul_autopilot_failure_tolerance{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 1x12 stale _x30
  - series: 'consul_raft_leader_lastContact_count{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server"}'
    values: 16 30 42 54 66 78 90 102 114 128 140 152 164 stale _x30
  - series: 'consul_raft_leader_lastContact{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server", quantile="0.99"}'
    values: 69 50 85 90 49 50 90 80 82 85 72 73 54 stale _x30
  - series: 'consul_raft_commitTime{datacenter="dc1", instance="10.0.0.2:8500", job="consul", node="s2", role="server", quantile="0.99"}'
    values: 1.347 NaN 1.294 1.572 2.799 1.328 NaN 1.549 1.943 NaN 1.619 2.646 1.888 stale _x30
  - series: 'up{datacenter="dc1", instance="10.0.0.3:8500", job="consul", node="s3", role="server"}'
    values: 1x24 0x18
fire:
  - { at: 2m45s, alerts: {} }
  - { at: 5m45s, alerts: { ConsulAgentDown: 1 } }
  - { at: 9m, alerts: { ConsulAgentDown: 2, ConsulNoLeader: 1 } }
