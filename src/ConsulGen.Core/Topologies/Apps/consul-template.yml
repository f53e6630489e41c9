# Tried with consul-template 0.42.1.
options:
  user: { default: root }
reloads_for_permissions: true
files:
  consul.hcl: { template: consul-template.hcl, action: reload }
  token: { template: app-token, action: reload }
policy: |
  # Without it, `service` and `services` return empty lists, and consul-template logs no error.
  service_prefix "" { policy = "read" }
  # Without it, these lists and `nodes` are empty too.
  node_prefix "" { policy = "read" }
  # Without it, `node` without a name is denied.
  agent "{{ node_name }}" { policy = "read" }
