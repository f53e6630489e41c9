# After a change of the hosts, run: ansible-inventory -i ansible/staging.ini --list --output staging.json
extends: base.yml
hosts_from: { file: staging.json }
agent: { log_level: DEBUG }
datacenters:
  dc1:
    clients:
      groups:
        db: null
