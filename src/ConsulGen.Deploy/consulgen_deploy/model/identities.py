"""Compares the identities of hosts. HostIdentity.cs writes them, and explains the rule."""

import re


def is_same_host(identity: str, other: str) -> bool:
    """Whether both describe one host, although they can spell its address differently."""
    start, address, advertised = parse_identity(identity)
    other_start, other_address, other_advertised = parse_identity(other)
    if start != other_start:
        return False
    are_both_known = bool(advertised and other_advertised)
    if are_both_known and advertised != other_advertised:
        return start.startswith("client ") and address == other_address
    if address == other_address:
        return True
    if is_ip_address(address):
        return not is_ip_address(other_address)
    return is_ip_address(other_address) or are_both_known


def parse_identity(identity: str) -> tuple[str, str, str]:
    """Returns the role with the node name and ports, the address, and the advertised address or an empty text."""
    start, _, word = identity.rpartition(" ")
    advertised = word.rpartition("=")[2]
    return start, word.partition("=")[0], "" if advertised == "?" else advertised


def is_ip_address(text: str) -> bool:
    return re.fullmatch(r"[0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F:.]*", text) is not None
