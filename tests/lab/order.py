"""Compares the stages of a plan with what `consulgen apply` printed.

Usage: order.py PLAN.json OUTPUT. With only the plan, it prints the options of the plan's command, one in a line.
"""

import json
import re
import shlex
import sys

# What a deployment prints for each host of a stage. Firewall rules and other files aren't compared.
VERBS = {
    "bootstrap": ["started"],
    "add": ["started"],
    "replace": ["removed", "started"],
    "reload": ["reloaded"],
    "restart": ["restarted"],
    "remove": ["removed"],
}


def list_options(plan):
    return shlex.split(plan["command"])[3:]  # after `consulgen apply INVENTORY`


def expand(name):
    """Returns the names of a range such as web[01:20]."""
    match = re.fullmatch(r"(.*)\[(\d+):(\d+)\](.*)", name)
    if not match:
        return [name]
    prefix, first, last, suffix = match.groups()
    return [f"{prefix}{number:0{len(first)}}{suffix}" for number in range(int(first), int(last) + 1)]


def list_events(output):
    """Returns each host with what happened to it. Hosts with the same result share a line."""
    line = r"^ *(\S+(?:, \S+)*): (?:\d+ files? changed, \S+ )?(started|restarted|reloaded|removed$)"
    found = re.findall(line, output, re.M)
    return [(host, verb) for names, verb in found for name in names.split(", ") for host in expand(name)]


def compare(plan, output):
    done = list_events(output)
    print("deployment:", ", ".join(" ".join(event) for event in done))
    for stage in plan["stages"]:
        planned = [(host.split("/")[1], verb) for host in stage["hosts"] for verb in VERBS.get(stage["action"], [])]
        # Within a stage, the order depends on the leader.
        if sorted(planned) != sorted(done[: len(planned)]):
            return f"The plan has {planned}, but the deployment went on with {done}."
        del done[: len(planned)]
    if done:
        return f"The plan lacks {done}."
    if any(stage["action"] == "snapshot" for stage in plan["stages"]) != ("saved a snapshot" in output):
        return "The plan and the deployment disagree about the snapshot."
    return None


if __name__ == "__main__":
    with open(sys.argv[1]) as plan_file:
        if len(sys.argv) == 2:
            sys.exit(print(*(f"{option}\n" for option in list_options(json.load(plan_file))), sep="", end=""))
        with open(sys.argv[2]) as output_file:
            sys.exit(compare(json.load(plan_file), output_file.read()))
