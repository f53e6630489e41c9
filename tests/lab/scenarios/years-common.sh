# shellcheck shell=bash source=common.sh
# A team with encrypted secrets in Git, whose jobs are those of the guides. Its scenarios start with years.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
docs=${BASH_SOURCE[0]%/*}/../../../docs
hosts=(server1 server2 server3 web1)

run_job() { # NAME of a script in docs/deploy/automation.md. It gets a new clone.
    rm -rf "$HOME/job"
    git clone -q "$HOME/origin" "$HOME/job"
    succeeds env -C "$HOME/job" bash -ec "$(guide=$docs/deploy/automation.md print_block "sh $1" 1)"
    git pull -q
}

push() { # MESSAGE
    git add --all
    git commit -qm "$1"
    git push -qu origin main
}

review() { # MESSAGE: commits the work tree, and checks it without the password
    title "$1"
    push "$1"
    succeeds env -u ANSIBLE_VAULT_PASSWORD_FILE consulgen build --check staging.yml
    succeeds env -u ANSIBLE_VAULT_PASSWORD_FILE consulgen plan --base HEAD^ staging.yml
}

merge() { # MESSAGE
    review "$1"
    run_job deploy-on-merge
}

start_cluster() {
    title 'the first start'
    succeeds consulgen build staging.yml
    push 'Start the cluster'
    succeeds consulgen apply staging.yml --yes --locked --new-cluster
    start_writer web1
}

read_served_certificate() { on "$1" 'openssl s_client -connect 127.0.0.1:8501 </dev/null 2>&1 || :' | openssl x509; }

agents_serve_committed_certificates() {
    local host
    for host in "${hosts[@]}"; do
        [[ $(read_served_certificate "$host") == "$(openssl x509 -in "secrets/staging/hosts/"*"/$host.pem")" ]]
    done
}

copy_programs
rm -rf "$HOME/secrets"
exec </dev/null
export ANSIBLE_VAULT_PASSWORD_FILE=$HOME/.vault-password
echo password >"$ANSIBLE_VAULT_PASSWORD_FILE"
git config --global user.name lab
git config --global user.email lab@example.org
git config --global init.defaultBranch main
git init -q --bare "$HOME/origin"
git clone -q "$HOME/origin" "$HOME/team" 2>/dev/null
cd "$HOME/team" || exit
cp "$INVENTORY" staging.yml
