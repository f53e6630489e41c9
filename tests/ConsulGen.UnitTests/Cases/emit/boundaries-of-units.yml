# Each host is at one limit of the systemd unit, or just beyond it.
# snapshot: */consul.service */six/*bind-address@.service
# snapshot: */socket-outside-run/install.conf
consul: { version: 1.22.7 }
datacenters:
  dc1:
    servers:
      hosts:
        # The socket for the bind address answers with the family of the address.
        six:
          address: "fd00::1"
          systemd: { Service: { SyslogIdentifier: raft } }
    clients:
      consul: { sandbox: false }
      hosts:
        # Only ports below 1024 need a capability, and root has it. The wait for the API is half of a short timeout.
        port-1023: { address: "fd00::2", agent: { ports: { dns: 1023 } }, systemd: { Unit: { Before: shop.service }, Service: { TimeoutStartSec: 15 seconds } } }
        port-1024: { address: "fd00::3", agent: { ports: { dns: 1024 } }, systemd: { Unit: { Before: shop.service }, Service: { TimeoutSec: 58 } } }
        root: { address: "fd00::4", consul: { user: root }, agent: { ports: { dns: 53 } }, systemd: { Unit: { Before: shop.service }, Service: { TimeoutStartSec: 0, TimeoutSec: 5min } } }
        # A socket for other users opens only the directory that contains it.
        socket-outside-run:
          address: "fd00::5"
          agent: { addresses: { http: "unix:///srv/api/http.sock" }, unix_sockets: { mode: "0666" }, pid_file: /run/consul/pid }
        # Nothing to wait for, and nothing to write outside /run. /tmp is always writable, and a TMPDIR in a home must be visible.
        no-api:
          address: "fd00::6"
          consul: { user: root, sandbox: true }
          agent: { data_dir: /run/consul, ports: { http: -1 } }
          environment: { TMPDIR: /root/tmp/ }
        shared-tmp:
          address: "fd00::7"
          consul: { sandbox: true, binary: /run/user/1000/consul }
          environment: { TMPDIR: /var/tmp }
        # Only the configuration directory is in a home.
        home: { address: "fd00::8", consul: { sandbox: true, config_dir: /home/ops/consul.d }, agent: { data_dir: /var/tmp/consul } }
lint:
  ignore:
    single-server: a short snapshot
