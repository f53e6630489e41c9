# shellcheck shell=bash
# What the scenarios share. Most start with prod.yml: tests/lab/lab.sh tests/lab/scenarios/prod.yml SCENARIO
# Give each check a line of its own: `set -e` ignores a command that fails before `&&`.
set -eEo pipefail
output=$HOME/output
# Subshells inherit this trap, so its lines would otherwise become a part of their result.
trap '{ tail -n 60 "$output"; echo "line $LINENO failed: $BASH_COMMAND"; } >&2' ERR

title() { echo "== $1 ($SECONDS s)"; }

succeeds() { # COMMAND...: and doesn't call a wait "FAILED"
    "$@" &>"$output" && ! grep -e FAILED -e 'DEPRECATION WARNING' -e Traceback "$output"
}

fails() { # TEXT COMMAND...
    ! "${@:2}" &>"$output" && says "$1"
}

says() { for text; do grep -qF -- "$text" "$output" || { echo "expected: $text" && return 1; }; done; }

never_says() { ! grep -E -- "$1" "$output"; }

changed_nothing() {
    local findings='^[^ ]+:[0-9]+:[0-9]+: |^[ 0-9]+\| |^  help: ' # of the build
    local waits="waiting for|^  [^ ]+ doesn't replicate new writes$" # as after a boot
    says 'is up to date' &&
        ! grep -vE "$findings|$waits|^(Note|Pending): |compared|is up to date|web UI|^$" "$output"
}

change() { # TITLE [SED EXPRESSION...] [-- OPTION OF apply...]
    title "$1"
    while shift && [[ $# != 0 && $1 != -- ]]; do edit "$1"; done
    succeeds deploy "${@:2}"
}

follow_plan() { # deploys the inventory with the options that its plan prints, and compares what happens with the plan
    local order=${BASH_SOURCE[0]%/*}/../order.py plan=$HOME/plan.json options
    consulgen plan "$HOME/deployed.yml" "$INVENTORY" --format json >"$plan" || grep -q '"stages": \[$' "$plan"
    mapfile -t options < <(python3 "$order" "$plan")
    prepare
    succeeds apply "${options[@]}"
    python3 "$order" "$plan" "$output"
    check_promise
    cp "$INVENTORY" "$HOME/deployed.yml"
}

answer() { # TEXT COMMAND...: runs the command on a terminal, and types the text
    SHELL=$BASH script --quiet --return --command "$(printf '%q ' "${@:2}")" /dev/null <<<"$1"
}

print_block() { # LANGUAGE NUMBER, from 1, of the page $guide
    awk -v start="^\`\`\`$1" -v wanted="$2" \
        '/^```$/ { is_in = 0 } is_in; $0 ~ start { is_in = ++n == wanted }' "${guide:?}"
}

consul_version() { grep -m 1 -oP '\bversion: \K[\d.]+' "$INVENTORY"; }

rotate() { consulgen secrets "$INVENTORY" -o "$HOME/secrets" --quiet "$@" >/dev/null; }

show_secret() { consulgen secrets "$INVENTORY" -o "$HOME/secrets" --quiet --show "$1"; }

processes() { for host; do on "$host" 'pgrep -x --oldest consul'; done; } # A backup starts others.

start_writer() { # HOST: writes all the time, and notes what Consul has acknowledged
    local i
    for ((i = 0; i < 100000; i++)); do
        [[ $(api "$1" "kv/writes/$i" -X PUT -d x 2>/dev/null) != true ]] || echo "writes/$i" >>"$HOME/written"
        sleep 0.5
    done &
    writer=$!
}

check_writes() { # HOST
    kill "$writer"
    api "$1" 'kv/writes/?keys&consistent' | grep -o 'writes/[0-9]*' | sort >"$HOME/stored"
    [[ -s $HOME/written && ! $(sort "$HOME/written" | comm -23 - "$HOME/stored") ]]
    echo "$(wc -l <"$HOME/written") acknowledged writes, none lost"
}

eventually() { # COMMAND...: within WITHIN seconds, by default 90
    local deadline=$((SECONDS + ${WITHIN:-90}))
    until "$@" &>"$HOME/eventually"; do
        ((SECONDS < deadline)) || { cat "$HOME/eventually" && return 1; }
        sleep 1
    done
}

write_key() { # KEY
    api web1 status/leader &>/dev/null || : # Up to 1.22.7, the first request after a server's restart fails.
    [[ $(api web1 "kv/$1" -X PUT -d x) == true ]]
}

has_key() { [[ $(api "$1" "kv/$2?stale") ]]; } # HOST KEY: a server answers from its own data

have_keys() { # KEYS SERVER...: each has exactly these top-level keys in its own data
    local server found
    for server in "${@:2}"; do
        found=$(api "$server" 'kv/?keys&stale' | tr -d '[]"' | tr , '\n' | grep -v / | xargs)
        [[ $found == "$1" ]] || { echo "$server has the keys $found, and not $1" && return 1; }
    done
}

write_many_keys() { # 30,000, in a snapshot of each server, which then takes a moment to load
    local batch operations server
    for batch in {1..600}; do
        operations=$(printf '{"KV":{"Verb":"set","Key":"app/'"$batch"'/%s"}},' {1..50})
        printf 'url=127.0.0.1:8500/v1/txn\nrequest=PUT\nheader="X-Consul-Token: %s"\ndata=[%s]\nfail\nnext\n' \
            "$(<"$HOME/secrets/management.token")" "${operations%,}"
    done | head -n -1 | on server1 'curl -sS --config - >/dev/null'
    for server in server1 server2 server3; do api "$server" 'snapshot?stale' -o /dev/null; done
}

write_entries() { # PREFIX: ten of another writer, each of which needs a virtual IP
    local i
    for i in {1..10}; do
        api server1 config -X PUT -o /dev/null -d "{\"Kind\": \"service-defaults\", \"Name\": \"foreign-$1-$i\"}"
    done
}

describe_replica() { # SERVER SERVICE: what its own data has
    echo "$(api "$1" 'config/service-defaults?stale' | grep -o '"Kind"' | wc -l) entries," \
        "$(api "$1" 'kv/app/?keys&stale' | tr , '\n' | wc -l) keys," \
        "$(api "$1" "discovery-chain/foreign-$2?stale" | grep -o '"AutoVirtualIPs":[^]]*' || :)"
}

servers_agree() { # SERVICE
    local server found
    found=$(for server in server1 server2 server3; do describe_replica "$server" "$1"; done | sort -u)
    echo "$found"
    [[ $found != *$'\n'* ]]
}

save_audit() { # FILE. The audit may have findings.
    consulgen exec "$INVENTORY" --secrets "$HOME/secrets" -- consulgen audit --save "$1" &>"$output" || [[ -s $1 ]]
}
