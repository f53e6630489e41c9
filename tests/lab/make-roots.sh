#!/usr/bin/env bash
# Builds root file systems of other hosts for lab.sh, unless DIRECTORY has them. Needs root, mmdebstrap,
# debian-archive-keyring and micromamba. Each takes up to 1.5 GB, and a few minutes.
#
#   tests/lab/make-roots.sh DIRECTORY NAME...
#
#   debian11, debian13
#   containers  Debian 13 with Docker, Compose, Podman, Nomad, the CNI plugins, dnsmasq, ufw and systemd-resolved
#   rust        Debian 13 with the Rust coreutils and sudo-rs, as in Ubuntu 26.04
#   rhel8       Debian 11 that imitates RHEL 8: its os-release, its paths, bash 4.4, and Python 3.6 as platform-python
set -euo pipefail

PACKAGES=(systemd systemd-sysv dbus openssh-server sudo iproute2 nftables python3 curl procps mount passwd
    nginx-light libnginx-mod-stream unbound)

bootstrap() { # SUITE ROOT [OPTION OF mmdebstrap...]
    # The lab replaces only /usr, so /bin and /lib must be links into it.
    # shellcheck disable=SC2016 # mmdebstrap's shell expands it
    mmdebstrap --variant=apt --include="${PACKAGES[*]}" "${@:3}" \
        --keyring=/usr/share/keyrings/debian-archive-keyring.gpg \
        --setup-hook='for i in bin sbin lib lib64; do mkdir -p "$1/usr/$i"; ln -sfT "usr/$i" "$1/$i"; done' \
        "$1" "$2" "deb http://deb.debian.org/debian $1 main"
}

make_debian11() { bootstrap bullseye "$1"; }

make_debian13() { bootstrap trixie "$1" --include=rust-coreutils,sudo-rs; }

make_containers() {
    local packages=(docker.io docker-cli docker-compose podman netavark aardvark-dns crun containernetworking-plugins
        iptables ufw dnsmasq systemd-resolved bind9-dnsutils)
    bootstrap trixie "$1" --include="${packages[*]}"
    rm -rf nomad
    micromamba create --quiet --yes --channel conda-forge --prefix "$PWD/nomad" nomad=1.11.3
    cp nomad/bin/nomad "$1/usr/bin"
    rm -rf nomad
}

make_rust() {
    local program
    make_root debian13
    cp -al debian13 "$1"
    for program in "$1"/usr/lib/cargo/bin/coreutils/*; do
        ln -sf "${program#"$1"}" "$1/usr/bin/${program##*/}"
    done
    ln -sf sudo-rs "$1/usr/bin/sudo"
}

make_rhel8() {
    make_root debian11
    cp -a debian11 "$1"
    micromamba create --quiet --yes --always-copy --channel conda-forge --prefix "$PWD/$1/usr/lib/rhel8" \
        bash=4.4.18 python=3.6
    rm "$1"/usr/bin/python3* "$1/etc/os-release" "$1/etc/debian_version"
    ln -sf ../lib/rhel8/bin/bash "$1/usr/bin/bash"
    ln -s ../lib/rhel8/bin/python3.6 "$1/usr/libexec/platform-python"
    printf '%s\n' 'NAME="Red Hat Enterprise Linux"' 'ID="rhel"' 'ID_LIKE="fedora"' 'VERSION_ID="8.10"' \
        >"$1/etc/os-release"
    rm -r "$1"/etc/nginx/modules-enabled "$1"/usr/share/nginx/modules "$1"/etc/unbound/unbound.conf.d
    mkdir "$1"/usr/share/nginx/modules "$1"/etc/unbound/conf.d
    echo 'load_module "/usr/lib/nginx/modules/ngx_stream_module.so";' >"$1/usr/share/nginx/modules/mod-stream.conf"
    sed -i 's|/etc/nginx/modules-enabled/|/usr/share/nginx/modules/|' "$1/etc/nginx/nginx.conf"
    echo 'include: /etc/unbound/conf.d/*.conf' >"$1/etc/unbound/unbound.conf"
}

make_root() { # NAME
    [[ ! -d $1 ]] || return 0
    rm -rf "$1.new"
    "make_$1" "$1.new"
    mv "$1.new" "$1"
}

if [[ $# -lt 2 || $EUID != 0 ]]; then
    sed -n '2,/^set/s/^# \?//p' "$0" >&2
    exit 2
fi
mkdir -p "$1"
cd "$1"
# Several labs can start at once.
exec 9>.lock
flock 9
for name in "${@:2}"; do
    make_root "$name"
done
