# shellcheck shell=bash
# LiveFailureTests runs this script, and sets FAKETIME_LIBRARY.
leader=$(leader w1)
set_clock() { on "$leader" "echo $1 >/run/clock"; }
set_clock +0
# Go reads the clock without libc, so libfaketime can only change it for an emulator.
on "$leader" 'emulator="/usr/bin/qemu-x86_64 -E LD_PRELOAD="
    mkdir -p /run/systemd/system/consul.service.d
    printf "%s\n" "[Service]" MemoryDenyWriteExecute=no SystemCallFilter= \
        "Environment=LD_PRELOAD='"$FAKETIME_LIBRARY"' FAKETIME_TIMESTAMP_FILE=/run/clock" \
        "Environment=FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_NO_CACHE=1" ExecStart= \
        "ExecStart=$emulator /usr/local/bin/consul agent -config-dir=/etc/consul.d" \
        >/run/systemd/system/consul.service.d/clock.conf
    systemctl daemon-reload; systemctl restart consul'
wait_for_voters
for _ in {1..9}; do
    [[ $(leader w1) != "$leader" ]] || break
    # An emulated server rarely wins an election, so it gets the leadership if this Consul can transfer it.
    api w1 "operator/raft/transfer-leader?id=$(on "$leader" 'cat /opt/consul/node-id')" -X POST ||
        on "$(leader w1)" 'systemctl restart consul'
    wait_for_voters
done
[[ $(leader w1) == "$leader" ]]
during 'the clock of the leader jumps ahead by a day' set_clock +1d
during 'it is right again' set_clock +0
during 'it jumps back by a day' set_clock -1d
during 'it is right again' set_clock +0
count_lost
