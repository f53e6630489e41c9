#!/usr/bin/env bash
# Builds a virtual machine from the packages of Debian 12. run.sh boots it.
#
#   tests/vm/build.sh DIRECTORY [POLICY]
#
# DIRECTORY gets a kernel, an SSH key, and two disks: apparmor.img and selinux.img. The second one has Debian's policy.
# With POLICY, it has that policy and Red Hat's paths instead. POLICY is a directory with etc/selinux and
# var/lib/selinux of a "targeted" policy, such as a copy from a host of the Red Hat family.
# It needs root, and the packages mmdebstrap and e2fsprogs.
set -euo pipefail

readonly PACKAGES=(
    linux-image-cloud-amd64 tiny-initramfs systemd-sysv udev dbus libpam-systemd openssh-server cloud-init
    apparmor apparmor-profiles auditd attr checkpolicy policycoreutils policycoreutils-python-utils selinux-utils
    semodule-utils setools
    bind9-dnsutils cron curl e2fsprogs iproute2 jq openssl procps python3 sudo
    dns-root-data dnsmasq systemd-resolved unbound firewalld iptables nftables
    haproxy keepalived libnginx-mod-stream nginx supervisor
)
# A scenario starts what it needs. The timers would only slow the emulation down.
readonly DISABLED_UNITS=(
    cron dnsmasq e2scrub_reap firewalld haproxy keepalived networking nginx supervisor systemd-resolved unbound
    unbound-resolvconf apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer fstrim.timer
    logrotate.timer
)

mkdir -p -- "${1:?Usage: build.sh DIRECTORY [POLICY]}"
directory=$(realpath -- "$1")
policy=${2-}
packages_root=$directory/root # the installed packages, which the next build uses again
root=$directory/configured

# Runs a command in the machine's file system.
inside() {
    # shellcheck disable=SC2016
    unshare --mount sh -c 'mount -t proc proc "$0/proc" && mount --bind /dev "$0/dev" && exec chroot "$0" "$@"' \
        "$root" "$@"
}

# Writes the standard input to a file of the machine.
write_file() {
    local path=$1
    install -D -m 644 /dev/stdin "$root$path"
}

install_packages() {
    if [[ ! -d $packages_root ]]; then
        rm -rf --one-file-system -- "$packages_root.new" # A killed build leaves its mounts.
        mmdebstrap --variant=important --dpkgopt=force-unsafe-io --aptopt='Acquire::Check-Valid-Until "false"' \
            --include="${PACKAGES[*]}" bookworm "$packages_root.new"
        mv -- "$packages_root.new" "$packages_root"
    fi
    rm -rf -- "$root"
    cp -a -- "$packages_root" "$root"
}

export_kernel() {
    local modules=("$root"/lib/modules/*)
    cp -- "$root"/boot/vmlinuz-* "$directory/kernel"
    inside mktirfs -o /initrd -m no -M no --include-modules=virtio_pci,virtio_blk "${modules[0]##*/}"
    mv -- "$root/initrd" "$directory/initrd"
}

configure_network_and_login() {
    write_file /etc/hostname <<<vm
    write_file /etc/hosts <<<'127.0.0.1 localhost vm'
    write_file /etc/resolv.conf <<<'nameserver 127.0.0.1'
    write_file /etc/systemd/network/lan.network <<'END'
[Match]
Name=e*
[Network]
Address=10.0.0.1/24
LinkLocalAddressing=no
IPv6AcceptRA=no
END
    [[ -f $directory/key ]] || ssh-keygen -q -t ed25519 -N '' -C vm -f "$directory/key"
    write_file /root/.ssh/authorized_keys <"$directory/key.pub"
    # Under emulation, the default key exchange, the message of the day and a user's manager slow each login down.
    write_file /etc/ssh/sshd_config.d/vm.conf <<<'KexAlgorithms curve25519-sha256'
    sed -i /pam_motd/d "$root/etc/pam.d/sshd"
    systemctl --quiet --root "$root" mask user@.service getty@tty1.service serial-getty@ttyS0.service
}

configure_services() {
    local unit
    write_file /etc/fstab <<<'/dev/vda / ext4 defaults 0 0'
    rm -f -- "$root/usr/sbin/policy-rc.d"
    for unit in "${DISABLED_UNITS[@]}"; do
        systemctl --quiet --root "$root" disable "$unit" 2>/dev/null || true
    done
    systemctl --quiet --root "$root" enable systemd-networkd
    # A scenario reads denials at once.
    sed -i 's/^flush = .*/flush = INCREMENTAL/; s/^freq = .*/freq = 1/' "$root/etc/audit/auditd.conf"
}

# cloud-init is off until a scenario deletes cloud-init.disabled. It then creates /run/cloud-init-ran at each boot.
configure_cloud_init() {
    write_file /var/lib/cloud/seed/nocloud/meta-data <<<'instance-id: vm'
    write_file /var/lib/cloud/seed/nocloud/user-data <<<$'#cloud-config\nbootcmd: ["touch /run/cloud-init-ran"]'
    write_file /etc/cloud/cloud.cfg.d/99-vm.cfg <<'END'
datasource_list: [NoCloud]
network: { config: disabled }
cloud_init_modules: [bootcmd]
cloud_config_modules: []
cloud_final_modules: []
END
    write_file /etc/cloud/cloud-init.disabled </dev/null
}

install_debian_policy() {
    (cd -- "$root/tmp" && apt-get -qq download selinux-policy-default/bookworm)
    inside sh -c 'dpkg -i /tmp/*.deb >/dev/null && rm /tmp/*.deb'
    # Because systemd-resolved is installed, dnsmasq would watch a file in /run/dnsmasq, which this policy denies.
    echo IGNORE_RESOLVCONF=yes >>"$root/etc/default/dnsmasq"
}

# Debian's wrappers and paths would cause denials that a Red Hat host doesn't have.
use_red_hat_paths() {
    local units=$root/usr/lib/systemd/system
    write_file /usr/lib/os-release <<<$'NAME="Debian with the paths of Red Hat"\nID=vm\nID_LIKE="rhel fedora"'
    rm -rf -- "$root"/etc/init.d/* "$root"/etc/rc?.d/*

    rm -r -- "$root/etc/unbound/unbound.conf.d"
    mkdir -- "$root/etc/unbound/conf.d"
    write_file /etc/unbound/unbound.conf <<<$'server:\n  chroot: ""\ninclude: /etc/unbound/conf.d/*.conf'
    sed -i /unbound-helper/d "$units/unbound.service"

    rm -r -- "$root/usr/share/nginx/modules" "$root"/etc/nginx/{modules,sites}-enabled/*
    write_file /usr/share/nginx/modules/mod-stream.conf <<<'load_module /usr/lib/nginx/modules/ngx_stream_module.so;'
    sed -i 's|/etc/nginx/modules-enabled/|/usr/share/nginx/modules/|' "$root/etc/nginx/nginx.conf"
    sed -i '/^ExecStop=/d; /^PIDFile=/a ExecStartPre=/usr/bin/rm -f /run/nginx.pid' "$units/nginx.service"

    write_file /etc/dnsmasq.conf <<<$'user=dnsmasq\ninterface=lo\nbind-interfaces\nconf-dir=/etc/dnsmasq.d,*.conf'
    sed -i '/^Exec/d; s|^PIDFile=.*|PIDFile=/run/dnsmasq.pid\nExecStart=/usr/sbin/dnsmasq|' "$units/dnsmasq.service"
}

install_red_hat_policy() {
    cp -a -- "$policy/etc/selinux" "$root/etc/"
    cp -a -- "$policy/var/lib/selinux" "$root/var/lib/"
    # These files have other paths in Debian.
    echo '/usr/lib/x86_64-linux-gnu /usr/lib' >>"$root/etc/selinux/targeted/contexts/files/file_contexts.subs_dist"
    write_file /debian.cil <<'END'
(filecon "/usr/bin/dash" file (system_u object_r shell_exec_t ((s0) (s0))))
(filecon "/usr/lib/openssh/sftp-server" file (system_u object_r bin_t ((s0) (s0))))
END
    inside semodule --store targeted --noreload --install /debian.cil
    rm -- "$root/debian.cil"
}

# The labels are extended attributes, so a kernel without SELinux can write them.
label_files() {
    local policy_name=$1
    write_file /etc/selinux/config <<<$'SELINUX=enforcing\nSELINUXTYPE='"$policy_name"
    inside setfiles -m -F -e /proc -e /dev "/etc/selinux/$policy_name/contexts/files/file_contexts" /
    chroot "$root" setfattr -n security.selinux -v system_u:object_r:device_t:s0 /dev /proc
}

make_disk() {
    local file=$directory/$1.img
    rm -f -- "$file"
    mke2fs -q -t ext4 -d "$root" "$file" 4G
}

install_packages
export_kernel
configure_network_and_login
configure_services
configure_cloud_init
make_disk apparmor
if [[ $policy ]]; then
    use_red_hat_paths
    install_red_hat_policy
    label_files targeted
    echo redhat >"$directory/selinux.family"
else
    install_debian_policy
    label_files default
    echo debian >"$directory/selinux.family"
fi
make_disk selinux
rm -rf -- "$root"
