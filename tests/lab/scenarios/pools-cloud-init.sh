# shellcheck shell=bash source=pools-common.sh
# For pools.yml. A client boots from a plain disk with cloud-init.yml. LAB_DEBS is a directory with Debian's package of
# cloud-init, and the packages that it needs and this machine lacks: `apt-get download` gets them.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"

start_cluster

title 'a plain disk with cloud-init'
disk=$LAB/image-plain
cp -a "$LAB/run/system-" "$disk"
echo 'daemon off; events {} http { server { } }' >"$disk/etc/services.nginx"
prepare_disk "$disk"
mkdir -p unpacked/{lib,usr/lib} "$disk"/var/lib/{dpkg,apt/lists,cloud/seed/nocloud}
for package in "${LAB_DEBS:?}"/*.deb; do dpkg-deb -x "$package" unpacked; done
cp -a unpacked/usr/. unpacked/lib "$disk/disk/usr"
cp -a unpacked/etc/. "$disk/etc"
systemd=$disk/etc/systemd/system
mkdir "$systemd/cloud-init.target.wants"
ln -s /lib/systemd/system/cloud-{init-local,init,config,final}.service "$systemd/cloud-init.target.wants"
# The lab has no mirror for apt, and no hardware. The packages are installed already.
cp /var/lib/dpkg/status "$disk/var/lib/dpkg"
rm -f "$disk"/etc/apt/sources.list{,.d/*} "$disk"/etc/apt/apt.conf.d/*
printf '%s\n' 'datasource_list: [NoCloud]' 'network: { config: disabled }' 'growpart: { mode: "off" }' \
    'resize_rootfs: false' 'locale: false' 'grub_dpkg: { enabled: false }' 'apt: { preserve_sources_list: true }' \
    >"$disk/etc/cloud/cloud.cfg.d/lab.cfg"
echo 'instance-id: w1' >"$disk/var/lib/cloud/seed/nocloud/meta-data"
gzip <"$bundle/pools/dc1/workers/cloud-init.yml" >"$disk/var/lib/cloud/seed/nocloud/user-data"
size=$(wc -c <"$disk/var/lib/cloud/seed/nocloud/user-data")
echo "the user data has $size bytes"
((size <= 16384))

title 'it verifies its download'
mkdir "$store/1.21.4"
name=consul_1.21.4_linux_$(dpkg --print-architecture).zip
python3 -c 'import sys, zipfile; zipfile.ZipFile(sys.argv[1], "w").write("consul/1.21.4/consul", "consul")' \
    "$store/1.21.4/$name"
printf '%064d  %s\n' 0 "$name" >"$store/1.21.4/consul_1.21.4_SHA256SUMS"
boot_from plain w1 10.0.1.1
await_boot w1
eventually on w1 'journalctl -u consul-boot | grep "has the checksum"'
on w1 '[[ ! -e /usr/local/bin/consul ]]'
(cd "$store/1.21.4" && sha256sum "$name" >consul_1.21.4_SHA256SUMS)
await_ready w1
eventually on w1 'getent hosts web.service.consul'
succeeds on w1 'cloud-init status --long && cloud-init schema --system && cloud-init --version'
cat "$output"
succeeds launch status
says '1 machine, 0 with old files'
title 'done'
