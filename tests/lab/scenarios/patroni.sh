# shellcheck shell=bash source=common.sh
# With patroni.yml: PostgreSQL keeps each committed row while Patroni's hosts restart, and while its settings change.
. "${BASH_SOURCE[0]%/*}/common.sh"
# shellcheck source=programs.sh
. "${BASH_SOURCE[0]%/*}/programs.sh"

on_primary() { PGCONNECT_TIMEOUT=2 PGTARGETSESSIONATTRS=read-write sql db1,db2 "$1"; } # STATEMENT

write_row() {
    local row
    row=$(date +%s%N)
    on_primary "insert into writes values ($row)" && echo "$row" >>"$HOME/committed"
}

check_rows() {
    eventually write_row
    sort "$HOME/committed" >"$HOME/expected"
    on_primary 'select n from writes' | sort >"$HOME/stored"
    [[ ! $(comm -23 "$HOME/expected" "$HOME/stored") ]]
    echo "$(wc -l <"$HOME/expected") committed rows, none lost"
}

control() { on db1 patronictl -c /etc/patroni.d "$@"; }

make_primary() { get "$1:8008/primary" || { control switchover --force --candidate "$1" && false; }; } # HOST

streams() { # [COUNT] of the primary's followers, by default 1
    [[ $(on_primary "select count(*) from pg_stat_replication where state = 'streaming'") == "${1:-1}" ]]
}

install_programs db1 10.0.1.1
install_programs db2 10.0.1.2
change 'first start'
start_app db1 patroni
eventually on_primary 'create table writes (n bigint)'
start_app db2 patroni
eventually streams
ask writes write_row
boot_after_shutdown db1 db2

for reboot in '' --reboot; do
    for primary in db1 db2; do
        title "restart $reboot while $primary leads"
        eventually make_primary $primary
        eventually streams
        during 'without writes' succeeds restart_with Patroni db1,db2 --drain 1 ${reboot:+"$reboot"}
        grep -qE "2\. Re(start|boot) $primary" "$output"
        check_rows
    done
done

title "the primary doesn't stop while its replica is cut off, although a logical subscriber follows it"
eventually make_primary db1
eventually streams
on_primary 'create publication reports for all tables'
bin=$(echo /usr/lib/postgresql/*/bin)
on server1 "install -d -o postgres /srv/reports && cd / && runuser -u postgres -- $bin/initdb -N /srv/reports &&
    runuser -u postgres -- $bin/pg_ctl -D /srv/reports -l /srv/reports/log -o '-k /tmp' start" &>"$output"
on server1 'psql -q -h /tmp -U postgres' <<<"create table writes (n bigint);
    create subscription reports connection 'host=10.0.1.1 user=postgres' publication reports;"
eventually streams 2
rule='ip daddr 10.0.1.1 tcp dport 5432 drop' # The replica still reaches its own database, and passes its check.
on db2 nft -f - <<<"table ip cut { chain out { type filter hook output priority -10; $rule; }; }"
fails 'PostgreSQL does not replicate' restart_with Patroni db1
get db1:8008/primary >/dev/null
on db2 nft delete table ip cut
on server1 'psql -q -h /tmp -U postgres' <<<'drop subscription reports;'
check_rows

title "the agent's address changes"
succeeds control pause --wait
edit '/^    clients:/a\      agent: { ports: { http: -1 } }'
succeeds deploy
says 'Pending: Start or restart patroni on db1, db2'
for host in db1 db2; do on $host systemctl restart patroni; done
succeeds control resume --wait
check_rows

change 'Patroni no longer registers its service' 's/scope: main/&, register_service: false/'
says 'Pending: Reload patroni on db1, db2'
never_says 'updated policy'
for host in db1 db2; do on $host 'systemctl kill --kill-whom main -s HUP patroni'; done
is_unlisted() { [[ $(api server1 catalog/service/main) == '[]' ]]; }
eventually is_unlisted

title 'its keys move'
eventually make_primary db1
edit 's/scope: main/&, namespace: pg/'
fails app-state-moved apply
for host in db2 db1; do on $host systemctl stop patroni; done
succeeds deploy --accept app-state-moved
on db1 systemctl start patroni
check_rows
on db2 systemctl start patroni
eventually streams
title 'done'
