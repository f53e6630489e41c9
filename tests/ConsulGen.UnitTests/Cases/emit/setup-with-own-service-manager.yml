# snapshot: */s1/setup.sh
consul:
  version: 1.21.4
  service_manager:
    start: [sv, start, consul]
    stop: [sv, stop, consul]
    pid: [cat, /etc/service/consul/supervise/pid]
    log: [cat, /var/log/consul/current]
agent: { log_file: /opt/consul/log/consul.log, log_rotate_max_files: 3 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
