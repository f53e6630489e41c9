# Names that Ansible would read as a template, or that would mean two machines.
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1, ansible_name: server2 }
        server2: { address: 10.0.0.2 }
        server3: { address: 10.0.0.3, ssh: { user: "{{ user }}" } }
