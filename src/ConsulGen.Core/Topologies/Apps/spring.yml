# Tried with Spring Cloud Consul 4.3.0 and 5.1.0.
options:
  user: {}
  application:
    defaults_to_name: true
    pattern: "[A-Za-z][A-Za-z0-9]*([._-][A-Za-z0-9]+)*"
    expected: its spring.application.name
needs:
  discovery_max_stale:
    value: 10m
    # Before that version, look-ups fail while a server lags for longer than this time.
    since: 1.5.0
    otherwise: all of its calls fail within 35 seconds when Consul has no leader
without_https: Spring reads no CA from a PEM file
reads_keys: true
files:
  # For the command `consul`, with which its unit waits for a leader. Spring ignores these two.
  consul.env: { template: app.env, action: restart }
  token: { template: app-token, action: restart }
  spring.env: { template: spring.env, action: restart }
registers:
  - name: "{{ application | replace: '_', '-' | replace: '.', '-' }}"
policy: |
  {% assign service = application | replace: '_', '-' | replace: '.', '-' %}
  # Without it, version 4 fails to start. Version 5 runs, but is missing in the catalog, and logs no error.
  service "{{ service }}" { policy = "write" }
  # Without it, the same happens if the application has a `management.server.port`.
  service "{{ service }}-management" { policy = "write" }
  # Without it, the application finds no other service, and logs no error.
  service_prefix "" { policy = "read" }
  # Without it, the application finds no instance of any service, and logs no error.
  node_prefix "" { policy = "read" }
  # Without it, the settings of all applications are missing, and Spring logs no error.
  # Each of these rules has `list`, because the start fails with `read` if the servers have `enable_key_list_policy`.
  key_prefix "config/application/" { policy = "list" }
  # Without it, the settings of all applications are missing for each profile.
  key_prefix "config/application," { policy = "list" }
  # Without it, the application's own settings are missing.
  key_prefix "config/{{ application }}/" { policy = "list" }
  # Without it, its own settings are missing for each profile.
  key_prefix "config/{{ application }}," { policy = "list" }
cache:
  drain_seconds: 40
  meta_key: secure
  reason: Spring's callers keep their list of instances for 35 s
  advice: >-
    They skip a host in maintenance only with spring.cloud.consul.discovery.query-passing=true, which the preset spring
    sets.
