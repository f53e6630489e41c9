# snapshot: */web1/install.conf
consul:
  version: 1.21.4
  sha256: { amd64: 13550350a8681c84c861aac2e5b440161c2b33a3e4f302ac680ca5b686de48de }
  service_manager:
    start: [sv, start, consul]
    stop: [sv, stop, consul]
    pid: [cat, /etc/service/consul/supervise/pid]
    log: [tail, -n, "200", /var/log/consul/current]
agent:
  encrypt: dGhpcy1pcy1hbi1leGFtcGxlLWtleS1vZi0zMi1ieSE=
lint:
  ignore: { plaintext-secret: an example }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      hosts: { web1: { address: 10.0.1.1 } }
