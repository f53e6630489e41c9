extends: base.yml
name: shop-production
deploy: { ansible_inventory: ansible/production.ini }
hosts_from: { file: production.json, zone: zone }
backup: { token_file: /etc/consul.d/backup.token }
