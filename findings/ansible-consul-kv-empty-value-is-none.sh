#!/bin/sh
# community.general 12.4.0 (Ansible 13.4.0): the lookup consul_kv returns the word "None" for a key with an empty value.
#
# Consul answers with null for such a value, and the lookup converts Python's None to text. The result is neither empty
# nor undefined, so the filter `default` doesn't replace it. `consul kv get` prints an empty line for the same key.
#
# This affects you if templates take optional settings from Consul's KV store. An empty prefix or proxy becomes "None"
# in the file. With recurse, so does the key of each folder, which ends with a slash and has no value.
#
# Delete a key instead of leaving it empty.
#
# Needs Debian 12 with apt-get, micromamba, and the ports 18300 to 18500 on 127.0.0.1.
set -eu
dir=$(mktemp -d)
agent=''
trap '[ -z "$agent" ] || kill -9 "$agent"; rm -rf "$dir"' EXIT
cd "$dir"

{
    micromamba create -q -y -p "$dir/env" -c conda-forge ansible=13.4.0 consul=1.7.3 requests six &&
        apt-get -qq -o APT::Sandbox::User=root download python3-consul2=0.1.5-5 && dpkg-deb -x ./*.deb deb
} > install.log 2>&1 || { cat install.log; exit 1; }
export PATH="$dir/env/bin:$PATH" PYTHONPATH="$dir/deb/usr/lib/python3/dist-packages"
ansible-galaxy collection list community.general < /dev/null 2>&1 | grep '^community'
consul agent -dev -hcl 'disable_update_check = true
    ports { server = 18300 serf_lan = 18301 serf_wan = -1 http = 18500 grpc = -1 dns = -1 }' > agent.log 2>&1 &
agent=$!
export CONSUL_HTTP_ADDR=127.0.0.1:18500
for _ in $(seq 60); do ! consul kv put app/prefix '' > /dev/null 2>&1 || break; sleep 1; done

look_up() { # KEY
    template="<{{ lookup('community.general.consul_kv', '$1') | default('default', true) }}>"
    ansible localhost -m debug -a "msg=\"$template\"" < /dev/null 2>&1 | grep -o '<.*>'
}
stored="<$(consul kv get app/prefix)>" empty=$(look_up app/prefix) missing=$(look_up app/missing)
echo 'expected: <> from consul kv get, <default> for the empty key, <default> for a missing key'
echo "actual:   $stored from consul kv get, $empty for the empty key, $missing for a missing key"
consul kv put app/ > /dev/null
consul kv put app/prefix shop > /dev/null
folder=$(look_up 'app/ recurse=true')
echo "a folder with the one value shop: $folder"
[ "$stored $empty $missing $folder" = '<> <None> <default> <None,shop>' ]
