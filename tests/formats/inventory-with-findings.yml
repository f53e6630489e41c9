consul: { version: 1.10.11 }
agent: { client_addr: 0.0.0.0, enable_script_checks: true }
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
        server2: { address: 10.0.0.2 }
    clients:
      hosts:
        web1: { address: 10.0.1.1, agent: { bind_adr: 10.0.1.1 } }
