"""Errors whose message is for the operator."""


class DeployError(Exception):
    """Stops the deployment."""


class Unreachable(DeployError):
    """Ansible can't run commands on a machine."""


def list_names(names, limit=8):
    names = list(names)
    more = f" and {len(names) - limit} more" if len(names) > limit else ""
    return ", ".join(names[:limit]) + more


def count(number, noun):
    return f"{number} {noun}" + ("" if number == 1 else "s")
