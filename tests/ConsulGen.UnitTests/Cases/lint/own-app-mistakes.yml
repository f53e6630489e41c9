consulgen: 1
consul: { version: 2.1.0 }
gossip: true
tls: { https: true }
acl: true
files:
  both: { text: a, source: a.txt, dest: /etc/both }
  outside: { source: ../a.txt, dest: /etc/outside }
apps:
  mq:
    user: mq
    policy: |
      session "{{ node_name }}" { policy = "wirte" }
      servce "mq" { policy = "write" }
      key "{{ token }}" { policy = "read" }
    files:
      ../escape: { text: a }
      ca.pem: { text: a }
      Token: { text: a }
      empty: { action: reload }
      action: { text: a, action: reboot }
      scalar: a
      syntax: { text: "{% if %}" }
      endless: { text: "{% for i in (1..9000) %}{{ i }}{% endfor %}" }
      variables:
        text: |
          address = {{ api_ulr }}
          token = {{ token | url_encode }}
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
