consulgen: 1
consul: { version: 2.1.1 }
datacenters:
  dc1:
    servers:
      # From Ansible: ansible-inventory -i hosts.ini --list --output ansible.json
      hosts_from: { file: ansible.json, group: consul_instances, where: { consul_node_role: [server, bootstrap] } }
    clients:
      groups:
        web:
          # From Terraform: terraform output -json >terraform.json
          hosts_from: { file: terraform.json, output: web }
        db:
          # From your own file: { "db1": "10.0.2.1" }
          hosts_from: { file: db.json }
