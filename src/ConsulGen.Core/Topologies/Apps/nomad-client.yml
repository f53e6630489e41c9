# Tried with Nomad 1.11.3.
options:
  user: { default: root }
needs:
  ports.grpc: { value: 8502, over_https: 8503, otherwise: Nomad can't place jobs that use the service mesh }
  addresses.grpc: { value: 127.0.0.1 }
files:
  # Not in the environment, where the templates of all jobs could use the token.
  consul.hcl: { template: nomad-client.hcl, action: restart }
  # Nomad asks its agent for these facts only once.
  agent.txt: { template: nomad-agent.txt, action: reload }
runs_jobs: true
registers:
  - { name: nomad-client, tags: [http] }
looks_up: { service: nomad }
policy: |
  # Without it, Nomad registers nothing, and places no job that has a service.
  agent "{{ node_name }}" { policy = "read" }
  # Without it, the client finds no Nomad server.
  node_prefix "" { policy = "read" }
  # Without it, the client finds no Nomad server. With read only, services stay in the catalog after their job stops,
  # also with workload identity.
  service_prefix "" { policy = "write" }
