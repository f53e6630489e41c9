# shellcheck shell=bash
# Runs steps and counts their results, for .ci/run, .ci/labs and packaging/check. Steps can run at the same time.
exec </dev/null
export CI=true DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_UI_LANGUAGE=en
# MSBuild's servers would outlive this run. The compiler's server is stopped at the end.
export MSBUILDDISABLENODEREUSE=1
# Profiling costs the compilers and linkers more time than it saves them.
export DOTNET_TieredPGO=0

scratch=$(mktemp -d)
trap 'rm -rf -- "$scratch"; dotnet build-server shutdown --vbcscompiler >/dev/null' EXIT
touch "$scratch"/{results,skips}
expected_skips=$(grep -v '^#' .ci/expected-skips)

record() { # passed|failed|skipped COUNT NAME
    printf '%s\t%s\t%s\n' "$@" >>"$scratch/results"
}

# Prints the output of the command when it has ended. Exit code 77 means that it skipped its check.
step() { # NAME COMMAND...
    local log result start=$SECONDS
    log=$(mktemp "$scratch/XXXXXX.log")
    printf '==== %s: started at %s s\n' "$1" "$start"
    printf '\n==== %s\n' "$1" >"$log"
    "${@:2}" >>"$log" 2>&1
    case $? in
        0) result=passed ;;
        77) result=skipped && printf 'the step "%s"\n' "$1" >>"$scratch/skips" ;;
        124) result=failed && printf 'timed out\n' >>"$log" ;;
        *) result=failed ;;
    esac
    printf '==== %s: %s after %s s\n\n' "$1" "$result" "$((SECONDS - start))" >>"$log"
    flock "$scratch/results" cat "$log"
    record "$result" 1 "$1"
}

read_counter() { # NAME TRX_FILE
    local number
    number=$(grep -oE "<Counters [^>]*" "$2" | grep -oE " $1=\"[0-9]+\"" | grep -oE '[0-9]+')
    printf '%s' "${number:-0}"
}

record_tests() { # TRX_FILE
    local total executed passed
    total=$(read_counter total "$1") executed=$(read_counter executed "$1") passed=$(read_counter passed "$1")
    record passed "$passed" tests
    record failed "$((executed - passed))" "$((executed - passed)) of $total tests in $1"
    record skipped "$((total - executed))" tests
    # The message of a skipped test is its reason.
    awk '/<UnitTestResult / { skipped = /outcome="NotExecuted"/ }
        skipped && sub(/.*<Message>/, "") { sub(/<\/Message>.*/, ""); print; skipped = 0 }' "$1" >>"$scratch/skips"
}

record_unexpected_skips() {
    local reason
    while IFS= read -r reason; do
        record failed 1 "an unexpected skip: $reason"
    done < <(sort -u "$scratch/skips" | grep -vE "$expected_skips")
}

# Counts each step and each test. Fails if one of them failed, or was skipped unexpectedly.
summarize() { # TRX_FILE...
    local file
    for file; do
        [[ ! -f $file ]] || record_tests "$file"
    done
    record_unexpected_skips
    printf '==== ended at %s s. Skipped, by reason:\n' "$SECONDS"
    sort "$scratch/skips" | uniq -c | sort -rn
    # Some CI systems show only the end of the output, so the failed tests are named again.
    printf '\n'
    grep -h -A 14 '^  Failed ' "$scratch"/*.log | cut -c 1-300 | head -n 30
    awk -F '\t' '
        { count[$1] += $2 }
        $1 == "failed" && $2 > 0 { print "FAILED: " $3 }
        END {
            printf "%d passed, %d failed, %d skipped\n", count["passed"], count["failed"], count["skipped"]
            exit count["failed"] > 0 || count["passed"] == 0
        }
    ' "$scratch/results"
}
