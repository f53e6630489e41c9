# shellcheck shell=bash
# InstallTests runs this script.
start_supervisor
install good | tail -n 1
install good | tail -n 1
install debug | tail -n 1
pid=$(supervisorctl pid consul)
install rejected --restart | grep -o -e 'supervisor rejects its new configuration' -e 'the old files are back'
if [[ $(supervisorctl pid consul) == "$pid" ]]; then echo 'the same process'; fi
supervisorctl reread
install unreachable --restart | grep -o 'the old files are back'
install debug | tail -n 1
supervisorctl status | grep -oE 'consul +(STARTING|RUNNING)' | tr -s ' ' | cut -d' ' -f1
