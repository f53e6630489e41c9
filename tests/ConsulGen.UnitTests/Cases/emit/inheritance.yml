# The nearest level wins; maps merge, lists and scalars replace, null removes inherited and derived keys.
# snapshot: */consul.d/* README.md#^##.Members
consul: { version: 1.21.4 }
agent:
  data_dir: /opt/consul
  log_level: INFO
  recursors: [1.1.1.1, 8.8.8.8]
  telemetry: { disable_hostname: true, statsd_address: "127.0.0.1:8125" }
services:
  everywhere: { port: 1 }
  here-and-there: { port: 2, tags: [a, b], meta: { x: "1", y: "2" } }
zone: z0
datacenters:
  dc1:
    agent: { log_level: WARN }
    zone: z1
    servers:
      agent: { telemetry: { disable_hostname: null } }
      hosts:
        "s[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      agent: { recursors: [9.9.9.9], retry_join: null }
      groups:
        odd:
          services: { everywhere: null }
          groups:
            inner:
              agent: { log_level: DEBUG }
              hosts:
                "web[01:05:2]": { address: "10.0.1.[1:5:2]", zone: "rack-[a:c]" }
        even:
          services: { here-and-there: { tags: [c], meta: { y: null, z: "${zone}" } } }
          hosts:
            db2: { address: 10.0.2.2, agent: { bind_addr: null, telemetry: null } }
lint: { ignore: { no-join-address: a test, no-zone-spread: the zone is inherited on purpose, advertise-address-guessed: db2 has one address } }
