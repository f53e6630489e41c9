node_name = "${HOSTNAME}"
bind_addr = "${POD_IP}"
data_dir = "/opt/consul"
retry_join = ["10.4.0.1"]
check { id = "load" name = "load" script = "/usr/local/bin/load | head -1" interval = "30s" }
ui_config { metrics_proxy { base_url = "http://10.4.0.8" add_headers = [{ name = "Host", value = "metrics" }, { name = "X-Api-Token", value = "secret-of-the-proxy" }] } }
server = false
