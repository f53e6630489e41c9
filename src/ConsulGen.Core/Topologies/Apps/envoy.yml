# `envoy: true` adds this app for each sidecar and gateway. `apps` can't name it.
needs:
  # Without TLS, Envoy needs no CA, and works with auto_encrypt too.
  ports.grpc: { value: 8502 }
  addresses.grpc: { value: 127.0.0.1 }
files:
  consul.env: { template: envoy.env, action: none }
policy: |
  # Without it, the agent sends Envoy no configuration.
  service "{{ service }}" { policy = "write" }
  {% if proxy_name != service %}
  # Without it, `consul connect envoy` doesn't find the proxy.
  service "{{ proxy_name }}" { policy = "read" }
  {% endif %}
