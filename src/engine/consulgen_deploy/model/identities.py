"""Compares the identities of hosts. HostIdentity.cs writes them, and explains the rule."""

import re

# States and records can have a server in this form: server NODE ADDRESS GOSSIP_PORT [IP:RAFT_PORT]. It has no number of
# its own, because an earlier ConsulGen can have copied it into a state of a later format.
ADDRESS_FIRST = re.compile(r"(server .+) (\S+) (\d+)(?: ([0-9.]+|\[.+\]):(\d+))?")


def convert_identity(identity: str) -> str:
    """Returns a stored identity in the form of HostIdentity.cs, with ? for what it doesn't say, as record.sh does."""
    match = ADDRESS_FIRST.fullmatch(identity)
    if match is None:
        return identity
    start, address, gossip_port, advertised, raft_port = match.groups("?")
    if advertised.strip("[]") != address:
        address += "=" + advertised.strip("[]")
    return f"{start} {gossip_port} {raft_port} {address}"


def is_same_host(identity: str, other: str) -> bool:
    """Whether both describe one host, although they can spell its address differently."""
    start, address, advertised = parse_identity(identity)
    other_start, other_address, other_advertised = parse_identity(other)
    if any(text.startswith("server ") and text.endswith(" ?") for text in (start, other_start)):
        start, other_start = start.rpartition(" ")[0], other_start.rpartition(" ")[0]  # The Raft port is unknown.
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
