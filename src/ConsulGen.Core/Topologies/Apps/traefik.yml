# Tried with Traefik 3.7.1.
options:
  user: { default: traefik }
  mesh: { default: false, pattern: true|false, expected: true or false }
files:
  consul.env: { template: traefik.env, action: restart }
  token: { template: app-token, action: restart }
looks_up: { tag: traefik.enable=true }
policy: |
  # Without it, Traefik finds no service, and answers 404.
  service_prefix "" { policy = "read" }
  # Without it, Traefik finds no instance. It answers 404, and logs nothing.
  node_prefix "" { policy = "read" }
  {% if mesh == true %}
  # Without it, Traefik gets no certificate for the mesh. It answers 404 for all services, and logs nothing.
  service "traefik" { policy = "write" }
  {% endif %}
