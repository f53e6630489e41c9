# shellcheck shell=bash source=pools-common.sh
# For pools.yml. Clients boot through cloud-init with a team's own user data: one from Packer's image, and one from a
# plain disk. It needs packer, tofu and prometheus. LAB_DEBS is a directory with Debian's package of cloud-init, and the
# packages that it needs and this machine lacks: ../download-packages.sh gets them.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"
examples=${BASH_SOURCE[0]%/*}/../../../inventories/pools pool=$bundle/pools/dc1/workers
version=$(grep -oP 'version: \K[\d.]+' "$INVENTORY")
export CHECKPOINT_DISABLE=1

add_cloud_init() { # DISK
    local systemd=$1/etc/systemd/system
    mkdir -p "$1"/var/{lib/{dpkg,apt/lists,cloud/seed/nocloud},log} "$systemd/cloud-init.target.wants"
    cp -a unpacked/usr/. unpacked/lib "$1/disk/usr"
    cp -a unpacked/etc/. "$1/etc"
    ln -s /lib/systemd/system/cloud-{init-local,init,config,final}.service "$systemd/cloud-init.target.wants"
    # The lab has no mirror for apt, and no hardware. The packages are installed already.
    cp /var/lib/dpkg/status "$1/var/lib/dpkg"
    rm -f "$1"/etc/apt/sources.list{,.d/*} "$1"/etc/apt/apt.conf.d/*
    printf '%s\n' 'datasource_list: [NoCloud]' 'network: { config: disabled }' 'growpart: { mode: "off" }' \
        'resize_rootfs: false' 'locale: false' 'grub_dpkg: { enabled: false }' 'apt: { preserve_sources_list: true }' \
        'ssh_genkeytypes: [ed25519]' >"$1/etc/cloud/cloud.cfg.d/lab.cfg"
}

seed() { # DISK HAS-IMAGE FACTS: the user data of main.tf, with a team's part that writes the facts
    local directory=$1/var/lib/cloud/seed/nocloud
    printf '%s\n' '#cloud-config' "write_files: [{ path: /etc/facts.json, content: '$3' }]" \
        'runcmd: ["false", "touch /etc/team-was-here"]' >team.yml
    succeeds tofu -chdir=tf apply -auto-approve -var "pool=$pool" -var "has_image=$2" -var "cloud_config=$(<team.yml)"
    tofu -chdir=tf output -raw user_data | base64 -d >"$directory/user-data"
    echo 'instance-id: lab' >"$directory/meta-data"
    echo "the user data has $(wc -c <"$directory/user-data") bytes"
    (($(wc -c <"$directory/user-data") <= 16384))
}

has_logged() { [[ $(on "$1" 'journalctl -u consul-boot') == *"$2"* ]]; }
scrapes() { [[ $(curl -fsS 127.0.0.1:9090/api/v1/targets | grep -o '"health":"up"' | wc -l) == "$1" ]]; }

# shellcheck disable=SC2016 # a placeholder of the inventory
edit 's/^datacenters:/prometheus: { address: 10.255.255.254, scrape_agents: true, scrape_interval: 5s }\n&/' \
    's|, mirror:|, values_command: [cat, /etc/facts.json], values: [node_name, zone], node_prefix: i-&|' \
    's/^          dns_forward/          agent: { client_addr: 0.0.0.0, node_meta: { zone: "${values.zone}" } }\n&/'
start_cluster
mkdir -p tf unpacked/{lib,usr/lib}
cp "$examples/main.tf" tf
for package in "${LAB_DEBS:?}"/*.deb; do dpkg-deb -x "$package" unpacked; done

title 'Packer prepares an image over SSH'
add_host packer 10.254.1.1
succeeds packer build -var "pool=$pool" -var "consul=consul/$version/consul" -var host=10.254.1.1 -var user=deploy \
    "$examples/image.pkr.hcl"
stop packer
mv "$LAB/packer" "$LAB/image-packer"
prepare_disk "$LAB/image-packer"
add_cloud_init "$LAB/image-packer"
seed "$LAB/image-packer" true '{"node_name": "i-0abc", "zone": "a\" b"}'
boot_from packer w1 10.0.1.1

title 'a plain disk gets all files from the user data, and verifies its download'
cp -a "$LAB/run/system-" "$LAB/image-plain"
echo 'daemon off; events {} http { server { } }' >"$LAB/image-plain/etc/services.nginx"
prepare_disk "$LAB/image-plain"
add_cloud_init "$LAB/image-plain"
seed "$LAB/image-plain" false '{"node_name": "i-0def", "zone": "eu-1b"}'
mkdir "$store/$version"
name=consul_${version}_linux_$(dpkg --print-architecture).zip
python3 -c 'import sys, zipfile; zipfile.ZipFile(sys.argv[1], "w").write(sys.argv[2], "consul")' \
    "$store/$version/$name" "consul/$version/consul"
printf '%064d  %s\n' 0 "$name" >"$store/$version/consul_${version}_SHA256SUMS"
boot_from plain w2 10.0.1.2
await_boot w2
WITHIN=150 eventually has_logged w2 'has the checksum'
on w2 '[[ ! -e /usr/local/bin/consul ]]'
(cd "$store/$version" && sha256sum "$name" >"consul_${version}_SHA256SUMS")

title 'a malformed value stops the boot'
eventually has_logged w1 'prints a malformed zone'
on w1 '! pgrep -x consul && cat >/etc/facts.json' <<<'{"node_name": "i-0abc", "zone": "eu-1a"}'
await_ready w1 w2
api s1 catalog/node/i-0abc | grep -q '"zone":"eu-1a"'
for name in w1 w2; do succeeds on "$name" 'cloud-init status --wait && ls /etc/team-was-here'; done
eventually on w2 'getent hosts web.service.consul'

title 'a successor has the name and the address of a machine that was killed'
delete w1
seed "$LAB/image-packer" true '{"node_name": "i-0abc", "zone": "eu-1c"}'
boot_from packer w3 10.0.1.1
await_ready w3
eventually eval 'api s1 catalog/node/i-0abc | grep eu-1c'

title 'all machines reboot'
jobs=()
for name in s1 s2 s3 w2 w3; do stop "$name" & jobs+=($!); done
wait "${jobs[@]}"
for name in w3 w2 s3 s2 s1; do boot "$name" || false; done
await_ready s1 s2 s3 w2 w3
[[ $(node_of w3) == i-0abc ]]
eventually launch status

title 'Prometheus scrapes both pools'
consulgen secrets "$INVENTORY" -o secrets --show 'tokens.json#prometheus' >consul.token
cp secrets/ca.pem consul-ca.pem
api s1 connect/ca/roots | python3 -c 'import json, sys; print(json.load(sys.stdin)["Roots"][0]["RootCert"])' \
    >>consul-ca.pem
sed "s|/etc/prometheus/[^/]*|$HOME|" "$bundle/prometheus/prometheus.yml" >prometheus.yml
prometheus --config.file prometheus.yml --storage.tsdb.path metrics --web.listen-address 127.0.0.1:9090 &>"$output" &
eventually scrapes 5 || { curl -s 127.0.0.1:9090/api/v1/targets | grep -o '"lastError":"[^,]*' && false; }
title 'done'
