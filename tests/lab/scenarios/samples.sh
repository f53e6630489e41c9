# shellcheck shell=bash source=common.sh
# With update.yml. The program writes a sample of each stored format into the directory that is the argument.
. "${BASH_SOURCE[0]%/*}/common.sh"

samples=$1
scripts=${BASH_SOURCE[0]%/*}/..

title 'an index with a rotation, encryption, certificates and a value of the user'
mkdir "$HOME/index" && cd "$HOME/index"
sed '/^datacenters:/i secrets: { license: { env: LICENSE } }
s/^agent: {.*/agent: { acl: { tokens: { agent_recovery: { secret: license } } } }/; /vendor/d' \
    "$scripts/scenarios/update-single.yml" >prod.yml
echo password >"$HOME/password"
export LICENSE=5d0f6b52-7a3c-4e19-8b64-0c2e9f1a7d38
consulgen secrets prod.yml --new-cluster --vault-password-file "$HOME/password" >/dev/null
consulgen secrets prod.yml --rotate gossip.key --vault-password-file "$HOME/password" >/dev/null
cp secrets/prod/index.json "$samples"

title 'a baseline'
cp "$scripts/../formats/inventory-with-findings.yml" .
consulgen lint inventory-with-findings.yml --baseline baseline.json --write-baseline
cp baseline.json "$samples"

title 'a deployment'
prepare
succeeds apply
cp deploy/source.json "$samples"
(cd "$HOME/index" && consulgen build prod.yml --quiet && cp output/prod/manifest.json "$samples")
for host in server1 web1 lb1; do on "$host" 'cat /var/lib/consulgen/*.state' >"$samples/record-$host.txt"; done
on server1 'cat /var/lib/consulgen/prod.deployment' | PYTHONPATH=deploy python3 "$scripts/fill_state.py" "$samples"
save_audit "$samples/audit.json"
