# Only the machines for installers.sh, which installs Consul on them without ConsulGen.
consul: { version: 1.21.4 }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 192.168.1.1 }
    clients:
      hosts:
        "web[1:2]": { address: "192.168.1.[11:12]" }
