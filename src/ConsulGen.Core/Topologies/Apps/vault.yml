# Tried with Vault 2.0.1.
options:
  user: { default: vault }
  storage: { default: consul, pattern: consul|raft, expected: consul or raft }
  path: { default: vault/, pattern: "([\\w.-]+/)+", expected: "a key prefix that ends with a slash, such as vault/" }
  service: { default: vault, pattern: "[a-z0-9][a-z0-9-]*", expected: "lower-case letters, digits and hyphens" }
group_by: service
holds_lock: true
needs:
  leave_on_terminate:
    value: false
    otherwise: with Consul as its storage, Vault has no active node for 15 seconds when this agent restarts
files:
  # One file, because a second storage block would replace the first.
  consul.hcl: { template: vault.hcl, action: restart }
registers:
  - { name: "{{ service }}", tags: [initialized], leader_tags: [active], follower_tags: [standby] }
policy: |
  {% if storage == "consul" %}
  # Without it, Vault can't store anything.
  key_prefix "{{ path }}" { policy = "write" }
  # Without it, Vault can't take the lock, and no node becomes active.
  session "{{ node_name }}" { policy = "write" }
  {% endif %}
  # Without it, Vault works, but is missing in the catalog and in DNS.
  service "{{ service }}" { policy = "write" }
owns:
  - name: '{% if storage == "consul" %}the keys below {{ path }}{% else %}its Raft storage{% endif %}'
    loss: Its secrets stay in the old place, so Vault can no longer read them.
    move: Stop Vault on all hosts, and copy its data with `vault operator migrate`. Deploy, and start Vault.
  - name: "the service {{ service }}"
    loss: Its token can't update or remove the old service, so DNS keeps the last active node under that name.
    move: Stop Vault, which removes its service. Deploy, and start Vault. To go host by host, use `--limit`.
state:
  title: Vault
  prefix: '{% if storage == "consul" %}{{ path }}{% endif %}'
  keys: [core/keyring]
  lock: core/lock
  running: core/lock
  handover: its active node has no DNS answer until a standby has taken over
  loss: >-
    loses newer secrets, tokens and keys. If it stays unsealed, it damages the restored data, and perhaps no unseal key
    works afterwards
  before:
    - Stop Vault on {hosts}, the standby nodes first.
  after:
    - Start Vault on {hosts}. Unseal it with the keys that it had at the time of the snapshot.
