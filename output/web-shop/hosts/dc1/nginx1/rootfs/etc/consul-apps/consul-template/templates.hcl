template {
  destination = "/etc/nginx/conf.d/backends.conf"
  exec { command = ["systemctl", "try-reload-or-restart", "nginx"] }
  contents = <<END
upstream web { {{ range service "web" }}
  server {{ .Address }}:{{ .Port }};{{ else }}
  server 127.0.0.1:1 down;{{ end }}
}
END
}
