# `later` has no settings, and `outer` has only a group. The last two hosts have no fixed address.
consul: { version: 1.21.4 }
traits: { worker: { services: { worker: { port: 80 } } } }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    load_balancers:
      listeners: { servers: [dns] }
    clients:
      groups:
        later: { hosts: {} }
        outer:
          zone: a
          groups:
            inner: { traits: [worker], hosts: {} }
        scaled: { zone: a, pool: {} }
      hosts:
        a: {}
        b: { address: "{{ GetPrivateIP }}" }
