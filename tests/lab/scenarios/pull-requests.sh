# shellcheck shell=bash source=common.sh
# Three people change the README's inventory with ten pull requests, of which three are open at a time. Each must pass
# the README's gate, and the job of docs/deploy/automation.md deploys each merge from a new clone. It starts with
# pull-requests.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
repository=${BASH_SOURCE[0]%/*}/../../..

commit() { git add --all && git commit -q --allow-empty -m "$1"; } # MESSAGE

gate() { bash -e "$HOME/gate.sh"; }

start_branch() { cd "$HOME/$1" && git fetch -q && git switch -q -C "$1" origin/main; } # PERSON

propose() { # PERSON COMMAND...
    start_branch "$1"
    succeeds "${@:2}"
    succeeds consulgen prepare staging.yml
    commit "${*:2}"
    succeeds gate
}

update_branch() { # as the guide says: nobody edits a generated file
    git fetch -q
    if ! git merge -q --no-edit origin/main &>"$output"; then
        echo "conflicts: $(git diff --name-only --diff-filter=U | xargs)"
        sed -i '/^[<=>]\{7\}/d' staging.yml # keeps the lines of both
    elif gate &>"$output"; then
        return
    else
        echo 'no conflict, but out of date'
    fi
    succeeds consulgen prepare staging.yml
    commit 'Merge main'
    succeeds gate
}

merge() { # PERSON
    cd "$HOME/$1" || return
    title "$1: $(git log -1 --format=%s)"
    update_branch
    git push -q origin "$1"
    rm -rf "$HOME/job"
    git clone -q "$HOME/origin" "$HOME/job"
    cd "$HOME/job" || return
    git merge -q --no-ff --no-edit "origin/$1"
    git push -q
    succeeds bash -e "$HOME/deploy-on-merge.sh"
    [[ ! $(git status --porcelain) ]]
}

change_inventory() { sed -i "$1" staging.yml; } # EXPRESSION

answers() { succeeds consulgen exec staging.yml -- "$HOME/consul/$version/consul" "${@:2}" && says "$1"; } # TEXT ARGS

prepare
cd "$HOME"
exec </dev/null
version=$(grep -oP 'version: \K[0-9.]+' "$INVENTORY")
grep '^consulgen check --base' "$repository/README.md" >gate.sh
guide=$repository/docs/deploy/automation.md print_block 'sh deploy-on-merge' 1 >deploy-on-merge.sh
echo password >.vault-password
export ANSIBLE_VAULT_PASSWORD_FILE=$HOME/.vault-password
sed -i '1i unset ANSIBLE_VAULT_PASSWORD_FILE' gate.sh
git config --global user.name lab
git config --global user.email lab@example.org
git config --global init.defaultBranch main
git init -q --bare origin
for person in ana ben cem; do git clone -q origin $person 2>/dev/null; done

title 'the first start'
cd ana
guide=$repository/README.md print_block yaml 1 >staging.yml
change_inventory "s/version: [0-9.]*/version: $version/"
change_inventory 's/\(hosts\|services\): { \(web.*\) }$/\1:\n        \2/' # a line for each
succeeds consulgen apply staging.yml --yes --new-cluster
commit 'Start the cluster'
git push -q origin main

propose ana change_inventory '/ web1:/a\        web2: { address: 10.1.1.2 }'
propose ben change_inventory '/ web1:/a\        web3: { address: 10.1.1.3 }'
propose cem change_inventory '1a agent: { log_level: debug }'
for person in ana ben cem; do merge $person; done
answers web3 catalog nodes -service web

propose ana change_inventory '/^datacenters:/i kv: { app/color: blue }'
propose ben change_inventory '/ web:/i\        api: { port: 8080 }'
propose cem consulgen secrets staging.yml --rotate gossip.key
for person in ana ben cem; do merge $person; done
answers blue kv get app/color
answers web2 catalog nodes -service api

title 'a clone from before the rotation changes nothing'
cd "$HOME/ben"
fails 'has newer secrets' consulgen apply staging.yml --yes

propose ana change_inventory '/ web2:/d'
propose ben change_inventory 's/^agent: {/& disable_coordinates: true,/'
propose cem consulgen secrets staging.yml --drop-previous gossip.key
for person in cem ana ben; do merge $person; done
answers web3 catalog nodes
never_says web2

title 'the gate stops a change that would split the cluster'
start_branch ana
change_inventory 's/^gossip:.*/gossip: false/'
succeeds consulgen prepare staging.yml
fails Blocked gate
git reset -q --hard

propose cem git revert --no-commit --mainline 1 origin/main
merge cem
succeeds consulgen apply staging.yml --check
succeeds consulgen status staging.yml
title 'done'
