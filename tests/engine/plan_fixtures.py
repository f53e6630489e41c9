"""Builds the cases of `consulgen plan` for test_plan_cases.py."""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

CASES = Path(__file__).resolve().parents[1] / "ConsulGen.UnitTests/Cases/plan"
FEWEST_CASES = 100


def build(program: Path, directory: Path) -> None:
    for case in sorted(CASES.glob("*.diff")):
        old, new = (read_side(case, mark) for mark in "-+")
        # The simulator can't boot the machines of a pool, so it would have no servers.
        if " size: " not in new and not try_build(program, directory / case.stem, old, new):
            shutil.rmtree(directory / case.stem)
    built = len(list(directory.iterdir()))
    assert built >= FEWEST_CASES, f"Only {built} cases of `plan` can be built."


def read_side(case: Path, mark: str) -> str:
    """Returns the old or new inventory of a case, with the lines that a deployment needs."""
    text = "".join(line[1:] + "\n" for line in case.read_text("utf-8").splitlines() if line[:1] in ("", " ", mark))
    if not re.search(r"(?m)^acl:|acl: \{ enabled: true", text):
        text += "acl: false\n"
    text += "".join(f"{key}: false\n" for key in ("gossip", "tls") if not re.search(f"(?m)^{key}:", text))
    text, has_deploy = re.subn(r"(?m)^deploy: \{", "deploy: { vendor: true,", text)
    return text if has_deploy else text + "deploy: { vendor: true }\n"


def try_build(program: Path, directory: Path, old: str, new: str) -> bool:
    """False if an inventory has errors, or needs secrets that only its owner has."""

    def run(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run([program, *arguments], capture_output=True, encoding="utf-8", check=False)

    def try_prepare(side: str) -> bool:
        secrets = ["secrets", inventories[side], "-o", directory / f"{side}-secrets"]
        is_built = run("build", inventories[side], "-o", directory / side).returncode == 0
        return is_built and (run(*secrets).returncode == 0 or run(*secrets, "--new-cluster").returncode == 0)

    # The file's name is the cluster's default name.
    inventories = {side: directory / f"{side}-inventory/prod.yml" for side in ("old", "new")}
    for path, text in zip(inventories.values(), (old, new)):
        path.parent.mkdir(parents=True)
        path.write_text(text, "utf-8")
    plan = run("plan", *inventories.values(), "--format", "json").stdout
    (directory / "plan.json").write_text(plan, "utf-8")
    old_secrets, new_secrets = directory / "old-secrets", directory / "new-secrets"
    if not try_prepare("old"):
        return False
    if old_secrets.exists():
        shutil.copytree(old_secrets, new_secrets)
    if not try_prepare("new"):
        return False
    if "--rotate " in plan:  # As the plan tells you to.
        for key in old_secrets.rglob("gossip.key"):
            run("secrets", inventories["new"], "-o", new_secrets, "--rotate", key.relative_to(old_secrets))
    return True
