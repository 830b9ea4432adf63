"""The hosts that may still run a node of the cluster, as the workstation remembers and finds them.

The file node-hosts in the secrets has a line for each host: its name, and the addresses that the
name has had. Only `install` and `replace` shorten the file. So a restore that is repeated, or that
follows a change in DNS, still looks for every old node.
"""
import ipaddress
import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.client import HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any

FILE = "node-hosts"
HEADER = "# The playbook restore checks that these hosts and addresses run no node.\n"
PEER_PORT, NODE_PORT = 7001, 8444
CONNECT_S = 2


def is_address_of_other_host(word: str) -> bool:
    """On a host itself, Debian resolves the host's name to a loopback address."""
    try:
        return not ipaddress.IPv4Address(word).is_loopback
    except ValueError:
        return False


def read_list(directory: Path) -> dict[str, set[str]]:
    path = directory / FILE
    lines = path.read_text("utf-8-sig", "replace").splitlines() if path.is_file() else []
    rows = (line.partition("#")[0].split() for line in lines)
    return {row[0]: set(filter(is_address_of_other_host, row[1:])) for row in rows if row}


def look_up(name: str) -> set[str]:
    with suppress(OSError, UnicodeError):
        return set(filter(is_address_of_other_host, socket.gethostbyname_ex(name)[2]))
    return set()


def render_list(names: list[str], earlier: dict[str, set[str]]) -> str:
    """The file's content for these names, added to the `earlier` list."""
    hosts = earlier | {name: look_up(name) | earlier.get(name, set()) for name in names}
    lines = (" ".join([name, *sorted(hosts[name] - {name})]) for name in sorted(hosts))
    return HEADER + "\n".join(lines)


def peer_port_accepts(host: str) -> bool:
    with suppress(OSError, UnicodeError), socket.create_connection((host, PEER_PORT), CONNECT_S):
        return True
    return False


def own_node_answers(host: str) -> bool:
    """HAProxy answers by itself while its node is down, but only a node sends Florin-Node.

    The request has no key, so the certificate does not matter. It may have expired.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    with suppress(OSError, UnicodeError, HTTPException):
        connection = HTTPSConnection(host, NODE_PORT, timeout=CONNECT_S, context=context)
        connection.request("GET", "/healthz")
        return connection.getresponse().getheader("Florin-Node") is not None
    return False


def runs_node(host: str) -> bool:
    return peer_port_accepts(host) or own_node_answers(host)


def complete(hosts: list[dict[str, Any]], directory: Path, fenced: list[str]) -> None:
    """Adds each old address that no name leads to now, and every host's `fenced` and `listens`.

    A host that could be read is asked too, because ssh and the name may lead to different machines.
    """
    with ThreadPoolExecutor(max_workers=32) as pool:
        covered = set().union(*pool.map(look_up, [host["name"] for host in hosts]))
        for name, addresses in read_list(directory).items():
            hosts += [{"name": each, "address_of": name} for each in sorted(addresses - covered)]
            covered |= addresses
        for host, runs in zip(hosts, pool.map(runs_node, [host["name"] for host in hosts])):
            host["fenced"] = host["name"] in fenced
            host["listens"] = runs or host.get("listens", False)
