# shellcheck shell=bash
# InstallTests runs this script.
mkdir -p /etc/supervisor/conf.d
cat >/etc/supervisord.conf <<'CONF'
[unix_http_server]
file=/run/supervisor.sock
[supervisord]
logfile=/run/supervisord.log
[rpcinterface:supervisor]
supervisor.rpcinterface_factory = supervisor.rpcinterface:make_main_rpcinterface
[supervisorctl]
serverurl=unix:///run/supervisor.sock
[include]
files=/etc/supervisor/conf.d/*.conf
CONF
supervisord -c /etc/supervisord.conf
install good | tail -n 1
install good | tail -n 1
install debug | tail -n 1
install unreachable --restart | grep -o 'the old files are back'
install debug | tail -n 1
supervisorctl status | grep -oE 'consul +(STARTING|RUNNING)' | tr -s ' ' | cut -d' ' -f1
