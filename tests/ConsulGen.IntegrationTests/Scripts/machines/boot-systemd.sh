# shellcheck shell=bash
# SystemdMachine runs this script.
set -e
work=$1 root=$1/root
mount -t tmpfs tmpfs "$root"
cd "$root"
mkdir -p usr etc/systemd/system root run proc sys dev old out opt tmp var/{lib,log,tmp}
mount --rbind /usr usr
mount -t tmpfs tmpfs usr/local
mkdir usr/local/{bin,sbin}
for i in bin sbin lib lib64; do [[ ! -e /$i ]] || ln -s "usr/$i" "$i"; done
cp -r /etc/{pam.d,nsswitch.conf,ld.so.cache,login.defs} etc
echo root:x:0:0::/root:/bin/bash >etc/passwd
echo root:x:0: >etc/group
echo 127.0.0.1 localhost >etc/hosts # The command of Consul 2.1 connects to this name.
touch etc/{shadow,gshadow,machine-id,fstab} usr/local/bin/consul out/said
mount --bind "$2" usr/local/bin/consul
mount --bind "$work/said" out/said
cp -r "$work"/bundles/* "$work/story" root
mount -t proc proc proc
mount --rbind /sys sys
umount -l sys/fs/cgroup
# systemd deletes the empty control groups below its own, so it must not see those of a lab that runs beside it.
# lab.sh removes a group with this name once its process is gone.
read -r outer_pid _ </proc/self/stat
mount -t cgroup2 none sys/fs/cgroup
mkdir -p "sys/fs/cgroup/consulgen-lab-$outer_pid"
echo $$ >"sys/fs/cgroup/consulgen-lab-$outer_pid/cgroup.procs"
umount sys/fs/cgroup
mount -t tmpfs tmpfs run
mount -t tmpfs tmpfs dev
mkdir dev/{pts,shm}
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
for i in null zero full random urandom tty console; do touch "dev/$i"; done
for i in null zero full random urandom tty; do mount --bind "/dev/$i" "dev/$i"; done
mount --bind /dev/null dev/console
ip link set lo up
ip addr add 10.79.0.1/32 dev lo
# The system is up: its start empties /tmp.
printf '%s\n' '[Unit]' DefaultDependencies=no Wants=sysinit.target After=sysinit.target \
    SuccessAction=exit-force FailureAction=exit-force \
    '[Service]' Type=oneshot WorkingDirectory=/root Environment=HOME=/root 'ExecStart=/bin/bash /root/story' \
    StandardOutput=append:/out/said StandardError=inherit >etc/systemd/system/story.service
pivot_root . old
umount -l /old
exec env -i container=test PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin unshare --cgroup sh -c \
    'mount -t cgroup2 none /sys/fs/cgroup && exec /usr/lib/systemd/systemd --system --unit=story.service'
