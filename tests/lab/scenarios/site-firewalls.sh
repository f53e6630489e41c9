# shellcheck shell=bash source=common.sh
# A load balancer with only a site has no firewall rule for a port. That is no drift, with any kind of firewall. It
# starts with site-firewalls.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"

on lb2 'ufw allow 22/tcp && ufw --force enable' >/dev/null
change 'first start'
succeeds apply
changed_nothing
for host in lb1 lb2 lb3; do
    on $host 'curl -s -H "Host: consul.example.org" 127.0.0.1/v1/status/leader' >"$output"
    says '403 Forbidden'
done
succeeds curl -fsS -H 'Host: consul.example.org' 10.0.0.11/v1/status/leader
says 10.0.0.1:8300

title 'flushed rules are still drift'
on lb2 'iptables -P INPUT ACCEPT && iptables -F'
fails 'flushed the rules of ufw' apply
