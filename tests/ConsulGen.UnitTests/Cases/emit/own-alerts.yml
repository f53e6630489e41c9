# The runbook lists the alerts of the team's template, whatever keys they leave out. It has no tests.
# With backups and without federation, it doesn't tell you to monitor those yourself.
# snapshot: prometheus/rules/*
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0 }
federation: none
backup: true
templates: { alerts.yml: alerts.liquid }
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
lint: { ignore: { api-without-acl: another topic } }
