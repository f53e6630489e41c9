# After a change of the hosts, run: ansible-inventory -i ansible/production.ini --list --output production.json
extends: base.yml
name: shop-production
hosts_from: { file: production.json }
backup: { token_file: /etc/consul.d/backup.token }
