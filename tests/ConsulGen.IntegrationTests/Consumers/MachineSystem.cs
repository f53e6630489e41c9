namespace ConsulGen.Tests.Consumers;

/// <summary>Adds programs, users and services to the machines of <see cref="NamespaceMachines"/>.</summary>
internal static class MachineSystem
{
    /// <summary>Functions for the shell of <see cref="NamespaceMachines.OfRoot"/>.</summary>
    public const string Functions = """
        furnish() { # MACHINE ADDRESS: a system of its own, with the programs of this one
            local root=$scratch/$1 i
            mkdir -p "$root"/{usr,etc/haproxy,root,run/systemd/system,var/lib/{nginx,haproxy},var/log/nginx,opt}
            mount --bind /usr "$root/usr"
            mount -t tmpfs tmpfs "$root/usr/local"
            mkdir -p "$root"/usr/local/{bin,sbin}
            chmod 1777 "$root/tmp" # snapshots pass through it
            for i in bin sbin lib lib64; do [[ ! -e /$i ]] || ln -s "usr/$i" "$root/$i"; done
            cp -r /etc/{pam.d,login.defs,nsswitch.conf,ld.so.cache,ssl,nginx} "$root/etc/"
            printf '%s\n' root:x:0:0::/root:/bin/bash {www-data:x:33:33,haproxy:x:34:34}::/:/usr/sbin/nologin \
                >"$root/etc/passwd"
            printf '%s\n' root:x:0: www-data:x:33: haproxy:x:34: >"$root/etc/group"
            : >"$root/etc/shadow" && : >"$root/etc/gshadow"
            printf '%s\n' "$systemctl" >"$root/usr/local/bin/systemctl"
            chmod 755 "$root/usr/local/bin/systemctl"
            mkdir -p "$scratch/reach"
            echo "${nets[$1]} $root" >"$scratch/reach/$2"
        }

        supervise() { # MACHINE: as the package of supervisor has it
            local root=$scratch/$1
            cp -r /etc/supervisor "$root/etc/"
            mkdir -p "$root"/{run,var/log/supervisor}
            ln -s ../run "$root/var/run"
            on "$1" chroot "$root" supervisord -c /etc/supervisor/supervisord.conf
        }

        translate() { # MACHINE ADDRESS OWN: what a router does
            on "$1" ip addr add "$2/32" dev eth0
            printf 'table ip nat {\nchain %s {\ntype nat hook %s priority -100\nip daddr %s dnat to %s\n}\n}\n' \
                in prerouting "$2" "$3" out output "$2" "$3" | on "$1" nft -f -
        }

        serve() { # MACHINE: what the checks of its services ask
            printf '%s\n' "pid $scratch/$1-pid; error_log /dev/null; daemon off; master_process off; events {}" \
                'http { access_log off; server { listen 9100; listen 8080; location / { return 200; } } }' \
                >"$scratch/$1.conf"
            on "$1" nginx -c "$scratch/$1.conf" >/dev/null 2>&1 &
        }

        IFS= read -rd '' systemctl <<'SYSTEMCTL' || :
        #!/bin/bash
        # The part of systemd that is needed here: it starts what a unit says, as whom it says, and knows the process.
        words=() asked=() now=''
        while (($#)); do case $1 in -p) asked+=("$2"); shift ;; --now) now=1 ;; -*) ;; *) words+=("$1") ;; esac
            shift; done
        unit=${words[1]-} state=/run/units
        unit=${unit%.service}
        mkdir -p $state
        pid=$(cat "$state/$unit" 2>/dev/null)
        [[ $unit != nginx && $unit != haproxy ]] || pid=$(cat "/run/$unit.pid" 2>/dev/null)
        [[ $pid && -d /proc/$pid ]] || pid=0
        load() { bash -c "$(sed -n "s/^Exec$1=//p" "/etc/systemd/system/$unit.service")"; } # Start, Reload or Stop
        start() {
            [[ $pid == 0 ]] || return 0
            # What it does outlives its process, so it counts as one that never ends.
            if [[ $unit == *-firewall ]]; then load Start && echo 1 >"$state/$unit"; return; fi
            if [[ $unit == nginx ]]; then exec nginx; fi
            if [[ $unit == haproxy ]]; then exec haproxy -W -D -p /run/haproxy.pid -f /etc/haproxy/haproxy.cfg; fi
            if [[ $unit == *.timer ]]; then [[ -f /etc/systemd/system/$unit ]]; exit; fi
            file=/etc/systemd/system/$unit.service
            read -ra command < <(sed -n 's/^ExecStart=//p' "$file")
            user=$(sed -n 's/^User=//p' "$file") group=$(sed -n 's/^Group=//p' "$file")
            setpriv --reuid "$user" --regid "$group" --init-groups --no-new-privs env -i PATH=/usr/bin:/bin \
                "${command[@]}" \
                >>"/var/log/$unit.log" 2>&1 </dev/null &
            echo $! >"$state/$unit"
        }
        stop() {
            if [[ $unit == *-firewall ]]; then [[ $pid == 0 ]] || load Stop; rm -f "$state/$unit"; pid=0; return; fi
            [[ $pid == 0 ]] || kill "$pid"
            while [[ $pid != 0 && -d /proc/$pid ]]; do sleep 0.1; done
            pid=0
        }
        case ${words[0]} in
            start) start ;;
            stop) stop ;;
            restart | reload-or-restart) stop; start ;;
            reload)
                [[ $pid != 0 ]] || exit 1
                case $unit in nginx) nginx -s reload ;; haproxy) kill -USR2 "$pid" ;; *-firewall) load Reload ;;
                    *) kill -HUP "$pid" ;; esac
                ;;
            enable) touch "$state/$unit.enabled"; [[ ! $now ]] || start ;;
            disable) rm -f "$state/$unit.enabled"; [[ ! $now ]] || stop ;;
            is-enabled) if [[ -e $state/$unit.enabled ]]; then echo enabled; else echo disabled; exit 1; fi ;;
            is-active) [[ $pid != 0 ]] ;;
            show)
                declare -A is=([MainPID]=$pid [ActiveState]=active [SubState]=running [Result]=success)
                [[ $pid != 0 ]] || is[ActiveState]=failed is[Result]=exit-code
                for word in "${asked[@]}"; do echo "$word=${is[$word]}"; done
                ;;
            daemon-reload) ;;
            *) echo "nobody taught this systemctl: ${words[*]}" >&2; exit 1 ;;
        esac
        SYSTEMCTL
        """;
}
