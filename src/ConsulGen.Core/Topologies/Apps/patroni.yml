# Tried with Patroni 3.0.2.
options:
  user: { default: postgres }
  scope: { pattern: "[A-Za-z][A-Za-z0-9_.-]*", expected: the name of the Patroni cluster }
  namespace: { default: service, pattern: "[\\w.-]+(/[\\w.-]+)*", expected: a key prefix without a slash at its ends }
  register_service: { default: true, pattern: "true|false", expected: true or false }
group_by: scope
holds_lock: true
needs:
  leave_on_terminate:
    value: false
    otherwise: the primary loses its lock when this agent restarts, and replicas stop streaming for 10 seconds
files:
  # Patroni would lose a token from the environment at its next reload.
  consul.yml: { template: patroni.yml, action: reload }
  # A reload gives Patroni only a new `token` and `register_service`. This file has the other settings.
  connection.txt: { template: patroni-connection.txt, action: restart }
registers:
  - name: "{% if register_service == true %}{{ scope | downcase | replace: '_', '-' | replace: '.', '-' }}{% endif %}"
    leader_tags: [master, primary, standby-leader]
    follower_tags: [replica]
policy: |
  # Without it, Patroni can't store its state, and no member becomes the primary.
  key_prefix "{{ namespace }}/{{ scope }}/" { policy = "write" }
  # Without it, Patroni gets no session, and no member becomes the primary.
  session "{{ node_name }}" { policy = "write" }
  # Without it, the database works, but is missing in the catalog and in DNS. Patroni logs no error.
  # With `register_service: false`, Patroni needs it to remove the service that it has registered before.
  service "{{ scope | downcase | replace: '_', '-' | replace: '.', '-' }}" { policy = "write" }
owns:
  - name: "the keys below {{ namespace }}/{{ scope }}/"
    loss: Its token loses the old keys, so all members become read-only.
    move: Stop Patroni on the replicas, and then on the primary. Deploy, and start the primary first.
state:
  title: Patroni
  prefix: "{{ namespace }}/{{ scope }}/"
  keys: [initialize, config]
  lock: leader
  running: members/
  handover: the primary has no DNS answer until a replica has taken over
  loss: would fail back to the primary of the snapshot's time, and lose the rows that were committed since then
  before:
    - Note which member is the primary{holder}.
    - Stop Patroni on {hosts}, the primary last. Its keys expire within a minute.
  after:
    - "Delete Patroni's old state, or the former primary takes over: {delete}"
    - Start Patroni on the primary that you have noted. Once that leads, start the other members.
