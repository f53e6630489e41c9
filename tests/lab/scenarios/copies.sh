# shellcheck shell=bash source=common.sh
# Each usual tool copies the rootfs of each example to one machine, from a checkout and from an export. A user can still
# log in afterwards. EXAMPLES selects some of them.
. "${BASH_SOURCE[0]%/*}/common.sh"

examples=$(realpath "${BASH_SOURCE[0]%/*}/../../../inventories")
add_host target 10.255.0.1

with_rsync() { rsync -a "$1/" root@target:/; }
with_tar() { tar -C "$1" -c . | on target tar -C / -x; }
with_cp() { tar -C "$1" -c . | on target 'rm -rf copy && mkdir copy && tar -C copy -x && cp -a copy/. /'; }
with_ansible() { ansible all -i target, -u root -m copy -a "src=$1/ dest=/ mode=preserve" </dev/null; }

can_log_in() {
    [[ $(ssh deploy@target 'stat -c %a / /etc /usr /usr/lib | sort -u; readlink /lib') == $'755\nusr/lib' ]]
}

for name in ${EXAMPLES:-$(basename -s .yml "$examples"/*.yml)}; do
    title "$name"
    mkdir "$HOME/$name" && cd "$HOME/$name"
    cp "$examples/$name.yml" inventory.yml
    succeeds consulgen build inventory.yml
    succeeds consulgen secrets inventory.yml --new-cluster
    succeeds consulgen export inventory.yml -o export --new-cluster
    for tree in 'output/*/hosts/*' export; do
        # The files of all hosts in one directory, with the modes of their source
        rm -rf rootfs && mkdir -m 700 rootfs
        # shellcheck disable=SC2231 # The tree is a pattern.
        for source in $tree/*/rootfs; do cp -a "$source/." rootfs; done
        for tool in rsync tar cp ansible; do
            succeeds "with_$tool" "$PWD/rootfs"
            can_log_in
        done
    done
done
