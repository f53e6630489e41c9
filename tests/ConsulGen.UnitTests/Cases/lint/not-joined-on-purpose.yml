# Nobody joins anybody, or a cloud finds the servers; one machine for all, and its loopback addresses.
agent: { retry_join_wan: null }
datacenters:
  dc1:
    servers:
      consul: { unit: "${node_name}", config_dir: "/etc/${node_name}" }
      agent: { client_addr: "${address}", data_dir: "/opt/${node_name}", ports: { serf_wan: -1 } }
      hosts: { "a[1:3]": { address: "127.0.0.[1:3]" } }
  dc2: { servers: { hosts: { "b[1:3]": { address: "10.1.0.[1:3]", agent: { client_addr: "{{ GetPrivateIP }}" } } } } }
lint: { ignore: { api-without-acl: not what this case is about, machine-holds-quorum: neither } }
