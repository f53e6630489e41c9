# snapshot: */s1/*.service */supervisor*
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
systemd:
  Unit: { Description: null, ConditionPathExists: /etc/consul.d }
  Service: { LimitNOFILE: 131072, Environment: ["GOMAXPROCS=2", "X=%H"], PrivateDevices: null, MemoryMax: 2G, Nice: -5 }
  X-Ours: { Key: value }
supervisor: { startsecs: 5, exitcodes: "0,2", stdout_logfile: "/var/log/%(program_name)s.log", stopwaitsecs: null }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      consul: { service_manager: supervisor, unit: agent }
      hosts: { c1: { address: 10.0.1.1 }, c2: { address: 10.0.1.2, supervisor: { conf_dir: /etc/supervisord.d } } }
