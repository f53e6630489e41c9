#!/bin/sh
# systemd 252 opens the file of StandardOutput=append:/run/NAME/log before it creates RuntimeDirectory=NAME.
#
# The unit fails with status 209/STDOUT, and its program never starts. LogsDirectory=NAME with a file in /var/log/NAME
# fails in the same way. If the directory already exists, the same unit starts. So a unit that worked after a manual
# mkdir fails after the next reboot, which empties /run.
#
# This affects you if a unit writes its output into a directory that the unit itself declares. Log to the journal, or
# create the directory before the unit starts, for example with tmpfiles.d. ExecStartPre=mkdir fails with 209 too.
#
# Output:
#   RuntimeDirectory:   status 209
#   LogsDirectory:      status 209
#   ExecStartPre=mkdir: status 209
#   existing directory: status 0
#
# Needs Debian 12 with systemd's libraries, and root. systemd runs in namespaces of this script, with only these units.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

for package in systemd libsystemd-shared; do
    apt-get -qq -o APT::Sandbox::User=root download "$package=252.39-1~deb12u2"
done
for file in *.deb; do
    dpkg -x "$file" .
done
LD_LIBRARY_PATH=$(dirname "$(find "$dir" -name 'libsystemd-shared-252.so')")
export LD_LIBRARY_PATH
lib/systemd/systemd --version | head -n 1

mkdir units
write_unit() { # NAME DIRECTIVE...
    name=$1
    shift
    printf '%s\n' '[Unit]' DefaultDependencies=no '[Service]' Type=oneshot "$@" > "units/$name.service"
}
program='ExecStart=/bin/echo started'
write_unit runtime "$program" RuntimeDirectory=runtime StandardOutput=append:/run/runtime/log
write_unit logs "$program" LogsDirectory=logs StandardOutput=append:/var/log/logs/log
write_unit pre "$program" 'ExecStartPre=/bin/mkdir /run/pre' StandardOutput=append:/run/pre/log
write_unit existing "$program" RuntimeDirectory=existing StandardOutput=append:/run/existing/log
write_unit main "ExecStart=/bin/sh $dir/main.sh" "Environment=LD_LIBRARY_PATH=$LD_LIBRARY_PATH" \
    "WorkingDirectory=$dir" "StandardOutput=file:$dir/result" 'ExecStopPost=/bin/touch finished'

cat > main.sh <<'EOF'
try() { # UNIT TITLE
    bin/systemctl start "$1" 2> /dev/null
    status=$(bin/systemctl show -p ExecStartPre -p ExecStart "$1" | grep -o 'status=[0-9]*' | head -n 1)
    printf '%-19s status %s\n' "$2:" "${status#status=}"
}
try runtime RuntimeDirectory
try logs LogsDirectory
try pre ExecStartPre=mkdir
mkdir /run/existing
try existing 'existing directory'
EOF

# systemd gets its own control group, and a read-only view of this machine's root and kernel settings.
cat > boot.sh <<'EOF'
set -eu
mount --bind "$PWD" "$PWD"
mount -o remount,bind,ro /
mount --bind -o ro /proc/sys /proc/sys
for path in /run /var/log; do mount -t tmpfs tmpfs "$path"; done
mount -t tmpfs tmpfs /dev
mknod -m 666 /dev/null c 1 3
mount -t sysfs -o ro sysfs /sys
mount -t cgroup2 none /sys/fs/cgroup
export container=other SYSTEMD_UNIT_PATH="$PWD/units" SYSTEMD_GENERATOR_PATH=/nonexistent
exec lib/systemd/systemd --system --unit=main.service --log-target=null
EOF
cgroup=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)/finding-$$
mkdir "$cgroup"
(
    echo 0 > "$cgroup/cgroup.procs"
    exec unshare --mount --pid --net --uts --ipc --cgroup --fork --kill-child --mount-proc sh boot.sh
) &
timeout 60 sh -c 'until [ -e finished ]; do sleep 0.1; done' || echo 'systemd did not run the units.'
kill -KILL $! || true
until grep -q 'populated 0' "$cgroup/cgroup.events"; do sleep 0.1; done
find "$cgroup" -depth -type d -exec rmdir {} +

cat result
[ "$(awk '{ print $NF }' result | xargs)" = '209 209 209 0' ]
