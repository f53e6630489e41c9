# Only the machines for take-over.sh, which installs Consul on them without ConsulGen.
consul: { version: 1.21.4 }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "192.168.1.[1:3]" }
    clients:
      hosts:
        web1: { address: 192.168.1.11 }
