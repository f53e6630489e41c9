# snapshot: */consul-apps/* */app-*.hcl */mq1/install.conf */acl.json
consulgen: 1
consul: { version: 2.1.0 }
gossip: true
tls: { https: true }
acl: true
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent: { ports: { http: -1 } }
      vars: { queue: 'a"b' }
      hosts: { mq1: { address: 10.0.1.1 } }
      apps:
        consul-template: { policy: 'key_prefix "{{ datacenter }}/" { policy = "read" }' }
        mq:
          user: mq
          policy: |
            session "{{ node_name }}" { policy = "write" }
            key "{{ vars.queue }}" { policy = "write" }
          files:
            consul.conf: { text: "acl_token = {{ token }}" }
            queue.json: { text: '["{{ vars.queue }}", "${address}"]', action: reload }
            token: { action: none }
