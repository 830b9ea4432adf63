"""Adds the workstation's and the cluster's facts to the hosts', and asks florinctl for a plan."""
import hashlib
import json
import re
import socket
import ssl
from http.client import HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: plan
short_description: Ask florinctl what a playbook may do
description: It runs on the workstation, changes nothing, and fails with the plan's refusals.
author: The Florin maintainers
options:
  directory: {description: The directory of secrets., type: path, required: true}
  cluster: {description: The home shard's cluster_id., type: str, required: true}
  request: {description: What the inventory and the hosts say., type: dict, required: true}
"""

NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
DENIED = {"denied": True}


def digest(path: Path) -> str:
    content = path.read_bytes().strip() if path.is_file() else b""
    return hashlib.sha256(content).hexdigest() if content else ""


def get(directory: Path, host: str, path: str) -> Any:
    """Returns the node's answer, DENIED or None. A node without HAProxy has only port 8443."""
    for port in (8444, 8443):
        try:
            key = (directory / "operator.key").read_text("utf-8-sig").strip()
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


def shard_facts(directory: Path, cluster: str, shard: str, hosts: list[str]) -> dict[str, Any]:
    own = directory if shard == "home" else directory / "shards" / shard
    views = [get(directory, host, "/v1/cluster") for host in hosts]
    issued = [int(file.stem[5:]) for file in own.glob("pki/node-*.crt") if file.stem[5:].isdigit()]
    return {
        "directory": str(own),
        "cluster_id": cluster if shard == "home" else f"{cluster}-{shard}",
        "secret": digest(own / "secret"),
        "authority": (own / "pki/ca.key").exists() and (own / "pki/ca.crt").exists(),
        "founding": (own / "founding").exists(),
        "highest_issued": max(issued, default=0),
        "denied": DENIED in views,
        "views": [view for view in views if view not in (None, DENIED)],
    }


def gather(directory: Path, cluster: str, request: dict[str, Any]) -> dict[str, Any]:
    # The operator's key goes only to hosts that answered and run a node.
    running: dict[str, list[str]] = {}
    for host in request["hosts"]:
        if "shard" in host:
            names = running.setdefault(host["shard"], [])
            names += [host["name"]] if host.get("facts", {}).get("active") else []
    answers = (get(directory, host, "/v1/shards") for host in running.get("home", []))
    listed: Any = next((each["shards"] for each in answers if each not in (None, DENIED)), [])
    return {
        **request,
        "workstation": {
            "box": digest(directory / "box.key"),
            "recipient": digest(directory / "archive.pub"),
            "operator_key": (directory / "operator.key").exists(),
        },
        "listed": [shard["id"] for shard in listed],
        "shards": {id: shard_facts(directory, cluster, id, hosts) for id, hosts in running.items()},
    }


def describe_site(node: dict[str, Any], own: dict[str, Any], hosts: list[dict[str, Any]]) -> None:
    """Adds the nodes that this host's proxy balances over, and who answers reports."""
    site = [host for host in hosts if (host["shard"], host["site"]) == (own["shard"], own["site"])]
    balanced = sorted(host["name"] for host in site if not host["reports"])
    node.update(site=own["site"], balanced=balanced or [own["name"]])
    node["settings"] = {"reports": own["reports"]} if len(balanced) < len(site) else {}


def check_input(module: AnsibleModule, directory: Path, hosts: list[dict[str, Any]]) -> None:
    names = [host[key] for host in hosts for key in ("name", "shard", "site") if key in host]
    for name in [module.params["cluster"], *names]:
        if not NAME.fullmatch(name):
            module.fail_json(msg=f"'{name}' may have only letters, digits, '.', '_' and '-'.")
    for name in (host["name"] for host in hosts if "shard" in host and "facts" in host):
        try:
            socket.gethostbyname(name)
        except OSError:
            module.fail_json(msg=f"'{name}' must be the host's IPv4 address or DNS name.")
    # Any other form is taken byte for byte, and would not survive as text.
    for path in (directory / "box.key", directory / "secret", *directory.glob("shards/*/secret")):
        if path.exists() and not re.fullmatch(rb"[0-9a-fA-F]{64}\r?\n?", path.read_bytes()):
            module.fail_json(msg=f"The playbooks need {path} to be 64 hexadecimal digits.")
    # A florinctl can outlive the playbook that started it.
    if directory.exists() and module.run_command(["flock", "-w10", str(directory), "true"])[0] != 0:
        module.fail_json(msg="An earlier playbook's florinctl still runs. Wait for it, or end it.")


def main() -> None:
    types = {"directory": "path", "cluster": "str", "request": "dict"}
    module = AnsibleModule(
        argument_spec={name: {"type": kind, "required": True} for name, kind in types.items()},
        supports_check_mode=True,
    )
    directory, request = Path(module.params["directory"]), module.params["request"]
    check_input(module, directory, request["hosts"])
    facts = gather(directory, module.params["cluster"], request)
    florinctl = module.get_bin_path("florinctl", required=True)
    code, out, error = module.run_command([florinctl, "deployment", "plan"], data=json.dumps(facts))
    if code not in (0, 1):
        module.fail_json(msg=f"The workstation needs the package of this collection: {error}")
    plan = json.loads(out)
    if plan["refusals"]:
        module.fail_json(msg="Nothing was changed. " + " ".join(plan["refusals"]))
    for note in plan["notes"]:
        module.warn(note)
    for id, shard in plan["shards"].items():
        known = facts["shards"][id]
        shard.update(directory=known["directory"], cluster_id=known["cluster_id"])
        shard["urls"] = [f"https://{host}:8444" for host in shard["hosts"]]
        shard["public_urls"] = [f"https://{host}:8443" for host in shard["hosts"]]
    planned = [host for host in request["hosts"] if host["name"] in plan["nodes"]]
    for host in planned:
        describe_site(plan["nodes"][host["name"]], host, planned)
    module.exit_json(changed=False, plan=plan, listed=facts["listed"])


if __name__ == "__main__":
    main()
