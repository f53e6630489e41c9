# shellcheck shell=bash
# VaultCommandTests runs this script. Its arguments start consulgen.
cat >prod.yml <<'END'
consul: { version: 1.21.4 }
acl: true
gossip: false
tls: false
datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
END
echo harmless >password
export ANSIBLE_VAULT_PASSWORD_FILE=password LC_ALL=C.UTF-8
"$@" secrets prod.yml --new-cluster &>output || cat output
python3 - <<'END'
from unittest.mock import Mock
from consulgen_deploy.model.secrets import Secrets, decrypt_with_command, derive_accessor
decrypt = Mock(wraps=decrypt_with_command)
secrets = Secrets("prod", Mock(secrets=""), "secrets/prod", decrypt)
accessor = secrets.find_accessor("tokens.json#dc1.s1.agent")
print("decrypted:", *(call.args[0].name for call in decrypt.call_args_list))
print("is right:", accessor == derive_accessor(secrets.get("tokens.json#dc1.s1.agent")))
END
