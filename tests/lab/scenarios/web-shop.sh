# shellcheck shell=bash source=common.sh
# With inventories/web-shop.yml, and consul-template on the PATH: nginx answers each request while all agents restart,
# and while the token of consul-template is rotated. Afterwards, it still gets new backends.
. "${BASH_SOURCE[0]%/*}/common.sh"

guide=${BASH_SOURCE[0]%/*}/../../../docs/integrations/apps.md

call_shop() { curl -sS -m 10 -o /dev/null -w '%{http_code} %header{x-backend}\n' nginx1:8000; }

reaches() { [[ $(for _ in {1..12}; do call_shop; done) == *"200 $1:8080"* ]]; } # ADDRESS of a backend

show_process() { on nginx1 systemctl show -p MainPID --value consul-template; }

reload_as_told() { # REASON
    says "Pending: Reload consul-template on nginx1, because its $1 have changed."
    on nginx1 systemctl reload consul-template
}

change 'first start'
eventually on web1 getent hosts postgres.service.consul
on nginx1 'install -m 755 /dev/stdin /usr/local/bin/consul-template' <"$(command -v consul-template)"
print_block ini 1 | on nginx1 'cat >/etc/systemd/system/consul-template.service'
on nginx1 'cat >/etc/nginx/conf.d/shop.conf' <<'END'
server { listen 8000; location / { proxy_pass http://web; add_header X-Backend $upstream_addr; } }
END
on nginx1 systemctl start consul-template
eventually on nginx1 test -s /etc/nginx/conf.d/backends.conf
on nginx1 systemctl start nginx
eventually reaches 10.0.2.1
eventually reaches 10.0.2.2
process=$(show_process)
for _ in {1..20000}; do
    call_shop || :
    sleep 0.2
done &>"$HOME/calls" &

title 'all agents restart'
succeeds launch restart --yes
says 'db1 has the only healthy instance of postgres'

rotate --rotate app-consul-template
change 'a new token'
reload_as_told files
rotate --drop-previous app-consul-template
change 'the old token is deleted'
says 'deleted token'

change 'a new backend' 's/web\[1:2\]/web[1:3]/; s/2\.\[1:2\]/2.[1:3]/'
never_says 'Reload consul-template'
eventually reaches 10.0.2.3

change 'a new permission' '/^ *consul-template:/a\              policy: key_prefix "shop/" { policy = "read" }'
reload_as_told permissions

title 'an application replaces a service'
api db1 agent/service/register -X PUT \
    -d '{"Name": "postgres", "Port": 5432, "Check": {"TTL": "1h", "Status": "passing"}}'
eventually fails 'An application uses this ID' apply --check
succeeds deploy
[[ $(api db1 agent/checks) == *'"Type":"tcp"'* ]]

[[ $(show_process) == "$process" ]]
[[ $(cut -d ' ' -f 1 "$HOME/calls" | sort -u) == 200 ]]
title "$(wc -l <"$HOME/calls") requests, none failed"
