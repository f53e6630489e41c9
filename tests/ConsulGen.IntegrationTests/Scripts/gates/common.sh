# shellcheck shell=bash
# JobTests runs one function `test_…` of github.sh or gitlab.sh, in an empty network. It starts in a repository,
# on the branch `topic`. Stand-ins replace the compiler, the actions of others, and the forge's API.
set -Eeuo pipefail
work=${1:?an empty directory}
consulgen_command=${2:?the words that start ConsulGen}
here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
source_root=$here/../../../..
tool=$work/infra/consulgen.git
log=$work/log
inventory=inventories/shop.yml
trap 'echo "Failed in lines ${BASH_LINENO[*]}: $BASH_COMMAND"; tail -n 50 "$log" | cut -c 1-300' ERR

write_program() { # PATH SCRIPT
    mkdir -p "$(dirname "$1")"
    printf '#!/bin/bash\n%s\n' "$2" >"$1"
    chmod 755 "$1"
}

commit() {
    git add -A
    git commit -q --allow-empty -m "change $RANDOM"
}

edit() { # EXPRESSION
    sed -i "$1" "$inventory"
    commit
}

harm() { edit 's/{ postgres: {/{ orders-db: {/'; }

undo_harm() { edit 's/orders-db/postgres/'; }

add_host() { edit 's/\[1:2\]/[1:3]/g'; }

build() {
    "$work/ready/consulgen" build --quiet "$inventory" >"$log"
    commit
}

move_main_here() { git branch -qf main HEAD; }

merge() {
    git checkout -q --detach main
    git merge -q --no-ff --no-edit topic >/dev/null
}

# The branch removes an unused service, and main starts to use it.
diverge() {
    edit 's/port: 5432 }/&, redis: { port: 6379 }/'
    move_main_here
    edit 's/, redis: { port: 6379 }//'
    git checkout -q main
    edit 's/\[postgres\]/[postgres, redis]/'
    git checkout -q topic
}

move_into_subdirectory() {
    mkdir infra
    git mv inventories infra
    inventory=infra/$inventory
    commit
}

logs() { grep -qE -- "$1" "$log"; }

never_logs() { if logs "$1"; then return 1; fi; }

has_comments() { [[ $(jq length "$work/comments.json") == "$1" ]]; }

read_comment() { jq -r '.[-1].body' "$work/comments.json"; }

comment_says() { [[ $(read_comment) =~ $1 ]]; }

has_builds() { [[ $(wc -l <"$work/builds") == "$1" ]]; }

passes() { # The arguments are those of run_job, which sets `status`.
    run_job "$@"
    ((${status:?} == 0))
}

fails() {
    run_job "$@"
    ((status != 0))
}

is_blocked() {
    fails "$@"
    logs 'error lookup-broken'
}

create_tool() {
    mkdir -p "$tool"/{src,schemas}
    cp -r "$source_root"/{action.yml,packaging,global.json,Directory.Build.props} "$tool"
    touch "$tool"/{src,schemas}/file "$work/builds"
    (cd "$tool" && git init -q && commit && git tag v0.4.0)
    write_program "$work/ready/consulgen" \
        "[[ -z \${CONSULGEN_TOKEN-} ]] && PATH='$PATH' exec $consulgen_command \"\$@\""
    write_program "$work/bin/dotnet" "
        [[ \$1 == publish ]] || exec test ! -e '$work/no-sdk'
        echo \"\$PWD \$*\" >>'$work/builds'
        while [[ \$1 != -o ]]; do shift; done
        cp '$work/ready/consulgen' \"\$2\""
    write_program "$work/bin/consulgen" 'echo "the program of the runner"'
    PATH=$work/bin:$PATH
}

start_forge() {
    ip link set lo up
    echo '[]' >"$work/comments.json"
    (cd "$work" && exec python3 "$here/forge.py" &>"$work/requests") &
    curl -s --retry 60 --retry-delay 1 --retry-connrefused http://127.0.0.1 >/dev/null
}

# These tests can run in a CI job themselves.
unset {http,https,no}_proxy {HTTP,HTTPS,NO}_PROXY "${!GITHUB_@}" "${!RUNNER_@}" "${!CI_@}" "${!XDG_@}"
export HOME=$work TMPDIR=$work/tmp NO_COLOR=1
mkdir "$TMPDIR"
git config --global user.name test
git config --global user.email test@example.org
git config --global init.defaultBranch main
git config --global uploadpack.allowAnySHA1InWant true
create_tool
start_forge
mkdir -p "$work/team/inventories"
cd "$work/team"
cp "$here/shop.yml" "$inventory"
git init -q
commit
git checkout -qb topic
