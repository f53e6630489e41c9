# Tried with Nomad 1.11.3.
options:
  user: { default: nomad }
  url:
    default: ""
    pattern: 'https?://[\w.:\[\]-]+'
    expected: Nomad's address, such as https://nomad.example.org:4646
  namespaces: { default: [default], pattern: "[a-z0-9-]{1,100}", expected: a list of Nomad's namespaces }
files:
  consul.hcl: { template: nomad-server.hcl, action: restart }
runs_jobs: true
registers:
  - { name: nomad, tags: [http, rpc, serf] }
policy: |
  # Without it, the server registers nothing, so no other server or client finds it. Nomad logs nothing.
  agent "{{ node_name }}" { policy = "read" }
  # Without it, the servers don't find each other.
  node_prefix "" { policy = "read" }
  # Without it, the server is missing in the catalog, so no other server or client finds it.
  service "nomad" { policy = "write" }
# Workload identity. The method has no max_token_ttl, because Nomad doesn't log in again.
acl: |
  policies:
    nomad-tasks:
      description: Find services in the templates of Nomad's tasks
      node_prefix: { "": read }
      service_prefix: { "": read }
  roles:
  {% for namespace in namespaces %}
    "nomad-{{ namespace }}-tasks": { policies: [nomad-tasks] }
  {% endfor %}
  auth_methods:
    nomad-workloads:
      type: jwt
      waits_for: "{{ name }}"
      config:
        JWKSURL: "{% if url == "" %}http://{{ host }}:4646{% else %}{{ url }}{% endif %}/.well-known/jwks.json"
        BoundAudiences: [consul.io]
        ClaimMappings: { nomad_namespace: nomad_namespace, nomad_service: nomad_service }
      binding_rules:
        services: { selector: '"nomad_service" in value', bind_type: service, bind_name: "${value.nomad_service}" }
        tasks:
          selector: '"nomad_service" not in value'
          bind_type: role
          bind_name: "nomad-${value.nomad_namespace}-tasks"
state:
  title: Nomad
  service: nomad
  loss: keeps running, but its newer allocations stay out of the catalog, and their tokens are gone
  after:
    - >-
      Replace Nomad's allocations that are newer than the snapshot, with `nomad alloc stop ID`. A restart of Nomad
      doesn't help.
