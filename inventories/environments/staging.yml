extends: base.yml
deploy: { ansible_inventory: ansible/staging.ini }
hosts_from: { file: staging.json }
agent: { log_level: DEBUG }
datacenters:
  dc1:
    clients:
      groups:
        db: null
