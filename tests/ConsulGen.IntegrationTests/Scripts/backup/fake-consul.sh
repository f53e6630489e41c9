# shellcheck shell=sh
# BackupConsumerTests runs this script.
echo "$*" >>"$0.calls"
env >>"$0.calls"
for last do :; done
case "$*" in
    *-h) echo '  -token-file=<value>' ;;
    info*) [ "${info-}" != fail ] &&
        printf 'consul:\n\tknown_servers = 1\n\tleader = %s\n\tleader_addr = 10.0.0.9:8300\n' \
            "${info-true}" ;;
    *save*)
        if [ -n "${first_error-}" ] && [ ! -e "$0.asked" ]; then
            touch "$0.asked"
            echo "$first_error" >&2
            exit 1
        fi
        printf 'state' >"$last"
        [ -z "${origin-}" ] || echo "consulgen-origin dc1 $origin prod" | gzip >"$last"
        [ "${save-}" != fail ] ;;
    *inspect*) [ "${inspect-}" != fail ] && cat "$last" ;;
esac
