# A port below 1024 needs the capability; folders below /home and /tmp must stay visible to the unit;
# what is below /tmp and /run is gone after a reboot, and has to come back.
# snapshot: */consul.hcl */consul.service#^Exec|Paths|Runtime|Home|Tmp|Capabilit
consul: { version: 1.21.4, binary: /home/consul/bin/consul }
agent: { data_dir: /tmp/consul, log_file: /var/log/consul/, log_rotate_max_files: 3, pid_file: /run/consul/agent.pid, ports: { dns: 53 } }
lint: { ignore: { single-server: small on purpose, data-in-temporary-directory: tried here } }
datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
