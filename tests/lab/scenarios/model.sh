# shellcheck shell=bash source=common.sh
# The simulator's model of install.sh reports what the real one does. CI runs it.
. "${BASH_SOURCE[0]%/*}/common.sh"

tests=$(cd "${BASH_SOURCE[0]%/*}/../.." && pwd)
build() { consulgen build "$INVENTORY" -o "$HOME/$1" --quiet >"$output"; }

edit '/server[23]:/d' '/web2:/d' '/^acl:/d' '/^backup:/d'
prepare
build first
edit 's/rack: a/rack: b/' && build reload
edit 's/^agent:/&\n  disable_coordinates: true/' && build restart
edit 's/\(server1\|web1\): { /&agent: { node_name: new-\1 }, /' && build moved
PYTHONPATH=$tests/../src/engine python3 -B "$tests/engine/compare_installer.py" \
    "$HOME/secrets" "$HOME"/{first,reload,restart,moved}/prod
