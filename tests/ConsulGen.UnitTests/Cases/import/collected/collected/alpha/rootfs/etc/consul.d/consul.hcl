data_dir = "/opt/consul"
bind_addr = "{{ GetPrivateIP }}"
encrypt = "secret-of-last-year"
