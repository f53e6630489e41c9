# shellcheck shell=bash source=common.sh
# Upgrades to the release $NEXT on hosts whose Consul is a regular file, and refuses the way back.
. "${BASH_SOURCE[0]%/*}/common.sh"

old=$(consul_version)
for host in server1 web1; do
    on $host 'install -m 755 /dev/stdin /usr/local/bin/consul' <"$HOME/consul/$old/consul"
done
serve_downloads
change 'first start'
start_writer web1
change 'upgrade' "s/version: $old/version: $NEXT/" -- --prune-all
title 'downgrade'
edit "s/version: $NEXT/version: $old/"
fails '--accept version-downgraded' deploy
check_writes web1
