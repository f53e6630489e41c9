# After a change of the hosts, run: ansible-inventory -i ansible/production.ini --list --output production.json
extends: base.yml
hosts_from: { file: production.json, zone: zone }
backup: { token_file: /etc/consul.d/backup.token }
