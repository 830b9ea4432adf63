"""Reads the running cluster from the workstation, with operator.key. It sends only GET requests."""
import json
import ssl
from http.client import HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

DENIED = {"denied": True}


def get(directory: Path, host: str, path: str, key_file: str = "operator.key") -> Any:
    """Returns the node's answer, DENIED or None. A node without HAProxy has only port 8443."""
    for port in (8444, 8443):
        try:
            key = (directory / key_file).read_text("utf-8-sig").strip()
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            for authority in directory.glob("**/pki/ca.crt"):
                context.load_verify_locations(authority)
            connection = HTTPSConnection(host, port, timeout=10, context=context)
            connection.request("GET", path, headers={"Authorization": f"Bearer {key}"})
            response = connection.getresponse()
            if response.status in (401, 403):
                return DENIED
            return json.load(response) if response.status == 200 else None
        except (OSError, HTTPException, ValueError):
            continue
    return None


def position_before(directory: Path, hosts: list[str], time: str) -> Any:
    """The shard's generation and its last seq before that time, or DENIED, or None."""
    for host in hosts:
        view = get(directory, host, "/v1/cluster")
        if view == DENIED:
            return DENIED
        if view is None or not view.get("ready"):
            continue
        query = {"before": time} | ({"shard": view["shard"]} if "shard" in view else {})
        position = get(directory, host, f"/v1/ledger/position?{urlencode(query)}")
        if position not in (None, DENIED):
            return {"generation": view.get("generation", 0), "due_seq": position["seq"]}
    return None
