# shellcheck shell=bash
# VaultCommandTests runs this script.
mkdir tokens
echo harmless >password
for name in one two three four five; do printf '{\n  "name": "%s}"\n}\n' $name >tokens/$name.json; done
export ANSIBLE_VAULT_PASSWORD_FILE=password ANSIBLE_LOG_PATH=$PWD/log LC_ALL=C.UTF-8
ansible-vault encrypt tokens/*.json </dev/null &>output
python3 - <<'END'
import json, pathlib, subprocess, unittest.mock
from consulgen_deploy.entry.vault_command import VaultCommand
command = VaultCommand()
with unittest.mock.patch("subprocess.run", wraps=subprocess.run) as run:
    for name in ("one", "two", "three", "four", "five"):
        print(json.loads(command.decrypt(pathlib.Path(f"tokens/{name}.json"), b""))["name"], run.call_count)
END
grep -s -e 'one}' -e 'five}' log
