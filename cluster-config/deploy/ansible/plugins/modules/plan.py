"""Adds the workstation's and the cluster's facts to the hosts', and asks florinctl for a plan."""
import hashlib
import json
import re
import socket
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import archive_keys, old_hosts, site_files
from ..module_utils.live_site import DENIED, get, position_before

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
SECRET = re.compile(rb"[0-9a-fA-F]{64}\r?\n?")
DURATION = re.compile(r"(\d{1,5}) ?(s|m|h|d)(ec|econd|in|inute|our|ay)?s?")
UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
# The keys that florin.conf.j2 handles, beside site_files.FIXED.
HANDLED = re.compile(r"member|(cluster_secret|secret_box|operator_key)_file|https_.*")


def digest(path: Path) -> str:
    content = path.read_bytes().strip() if path.is_file() else b""
    return hashlib.sha256(content).hexdigest() if content else ""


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


def unapplied(module: AnsibleModule, host: dict[str, Any], node: dict[str, Any]) -> Iterator[str]:
    """Names the differences between the inventory and a host that install leaves as they are."""
    request, wanted, facts = module.params["request"], host["wanted"], host["facts"]
    paths = (Path(wanted[key]).expanduser() for key in ("package", "api_pem", "sample"))
    package, pem, sample = (request["base"] / path for path in paths)
    version = module.run_command(["dpkg-deb", "-f", str(package), "Version"])[1].strip()
    if facts["version"] and not version:
        yield "florin_package names no package. Correct it before you add a host."
    elif facts["version"] not in ("", version) or facts["outdated"]:
        yield f"florin_package has {version}, which does not run. Run the playbook upgrade."
    votes = node.get("founder") or node.get("role") == "voter"
    if host["archives"] and not host["names_remote"]:
        if wanted["archive_options"]:
            yield "florin_archive_options is ignored. Set florin_archive_remote, or remove it."
        if facts["archiver"]["uploads"]:
            yield "The archiver keeps its upload. Set florin_archive_remote, or edit archive.env."
        elif votes:
            yield "The only archive is on a voter, and is lost with it. Set florin_archive_remote."
    if not node:
        return
    if votes != (host["site"] == request["voting_site"] and not host["reports"]):
        yield (f"The node {'votes' if votes else 'has no vote'}, against florin_voting_site, "
               "florin_site or florin_reports. Correct those, or use `florinctl cluster`.")
    fixed = {key: facts["settings"].get(key) for key in site_files.FIXED} | node["settings"]
    for key, value in (facts["settings"] | wanted["settings"]).items():
        if key in wanted["settings"] and str(fixed.get(key, value)) != str(value):
            hint = ", and mount the disk at the data directory" if key == "data_dir" else ""
            yield f"{key} in florin_settings is ignored. Remove it{hint}."
        elif key not in wanted["settings"] | fixed and not HANDLED.fullmatch(key):
            yield f"{key} stays in florin.conf. Add it to florin_settings, or remove it by hand."
    for acl in ("monitoring", "trusted") if wanted["trusted"] else ("monitoring",):
        if sample.is_file() and f" acl {acl} ".encode() not in sample.read_bytes():
            yield f"The {acl} networks are ignored. Add `acl {acl}` to florin_haproxy_sample."
    api, names = None if node["format"] else facts.get("api"), wanted["names"].lower().split()
    if api and not wanted["api_pem"] and set(api["names"]) != {host["name"].lower(), *names}:
        yield "The certificate does not match florin_public_name. Run the playbook renew."
    elif api and wanted["api_pem"] and api["digest"] != digest(pem):
        yield "The certificate is not that of florin_api_pem. Run the playbook renew."
    elif api and not all(any(fnmatch(name, own) for own in api["names"]) for name in names):
        yield "florin_api_pem lacks a name of florin_public_name. Get a new certificate, and renew."


def words(value: Any) -> list[str]:
    """Takes a mapping, a list, or a text with commas or spaces."""
    if isinstance(value, dict):
        return [f"{key}={value[key]}" for key in sorted(value)]
    return re.findall(r"[^,\s]+", " ".join(value) if isinstance(value, list) else str(value))


def find_secrets(module: AnsibleModule, directory: Path, remote: str) -> dict[str, str]:
    """Returns the path of each secret that a restoring host needs, by its name on that host."""
    names = ("archive-identity.txt", "rclone.conf", "box.key", "operator.key")
    files = {name: directory / name for name in names}
    retired = sorted(path for path in directory.glob("*box*") if path.name != "box.key"
                     and path.is_file() and SECRET.fullmatch(path.read_bytes()))
    if not remote:
        module.fail_json(msg="Set florin_archive_remote, or follow docs/operating/archive.md.")
    for path in (*files.values(), directory / "env", directory / "prometheus.yml"):
        if not path.is_file():
            module.fail_json(msg=f"A restore needs {path}.")
    if len(retired) > 3:
        module.fail_json(msg=f"Keep at most three retired secret box keys in {directory}.")
    files |= {f"retired-{n}.key": path for n, path in enumerate(retired, 1)}
    return {name: str(path) for name, path in files.items()}


def prepare_restore(module: AnsibleModule, directory: Path, facts: Any) -> dict[str, Any]:
    """Completes the facts of restore.h, and returns what the playbook needs beside the plan."""
    asked, request = facts["restore"], facts["restore"]["request"]
    secrets = find_secrets(module, directory, request["remote"])
    sites = {host["site"] for host in facts["hosts"] if "shard" in host}
    request["site"] = request["site"] or (sites.pop() if len(sites) == 1 else "")
    request["history"] = words(request["history"])
    asked["over"] = int(asked["over"]) if str(asked["over"]).isdecimal() else 0
    old_hosts.complete(facts["hosts"], directory, words(asked["fenced"]))
    return {"secrets": secrets}


def ask_site(module: AnsibleModule, directory: Path, facts: Any) -> dict[str, Any]:
    """Finds the time up to which the archive must be complete, and each shard's seq by then."""
    age = DURATION.fullmatch(facts["drill"]["max_age"].strip().lower())
    if age is None:
        module.fail_json(msg="florin_drill_max_age needs up to five digits and a unit, such as "
                             "90s, 30m, 1h or 2d.")
        return {}
    due = datetime.now(timezone.utc) - timedelta(seconds=int(age[1]) * UNIT_SECONDS[age[2]])
    time, site = due.strftime("%Y-%m-%dT%H:%M:%S.000Z"), {}
    for shard in facts["shards"]:
        hosts = [host["name"] for host in facts["hosts"] if host["shard"] == shard]
        if (answer := position_before(directory, hosts, time)) is not None:
            site[shard] = answer
    return {"due": time, "site": site}


def prepare_drill(module: AnsibleModule, directory: Path, facts: Any) -> dict[str, Any]:
    """Completes the facts of drill.h, and returns what the playbook needs beside the plan.

    The site is asked only before the drill. The playbook passes the answer back afterwards.
    """
    drill, request = facts["drill"], facts["drill"]["request"]
    secrets = find_secrets(module, directory, request["remote"])
    request["history"] = words(request["history"])
    drill["host"]["in_site"] = drill["host"]["name"] in old_hosts.read_list(directory)
    asked = drill["asked"] or ask_site(module, directory, facts)
    drill.update(asked)
    clusters = {id: shard["cluster_id"] for id, shard in facts["shards"].items()}
    return {"secrets": secrets, "request": request, "asked": asked, "clusters": clusters}


def list_node_hosts(directory: Path, request: dict[str, Any], plan: dict[str, Any]) -> str:
    """The content of node-hosts. Only `install` has seen every member, and may drop any host.

    A `replace` onto another host drops the lost host, for which a later restore would otherwise
    need a fence. A name that stays in use keeps its old addresses until the next `install`.
    """
    action = request["action"]
    names = plan["restore"]["remembered"] if action == "restore" else list(plan["nodes"])
    forgets = action == "install" and not plan["keeps_old_hosts"]
    earlier = {} if forgets else old_hosts.read_list(directory)
    if action == "replace" and request["new"] != request["lost"]:
        earlier.pop(request["lost"], None)
    return old_hosts.render_list(names, earlier)


def rejects_archiver_key(directory: Path, plan: dict[str, Any]) -> bool:
    """A ledger that has gone back, as when a restore is given up, may lack the archiver's key."""
    hosts = plan["shards"]["home"]["hosts"]
    answers = (get(directory, host, "/v1/cluster", "archive.key") for host in hosts
               if not plan["nodes"][host]["start"])
    return next(filter(None, answers), None) == DENIED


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
        if path.exists() and not SECRET.fullmatch(path.read_bytes()):
            module.fail_json(msg=f"The playbooks need {path} to be 64 hexadecimal digits.")
    # A florinctl can outlive the playbook that started it.
    must_wait = directory.exists() and module.params["request"]["action"] != "drill"
    if must_wait and module.run_command(["flock", "-w10", str(directory), "true"])[0] != 0:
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
    archive_keys.complete(facts, directory)
    extras: dict[str, Any] = {"secrets": {}, "archiver_key": digest(directory / "archive.key")}
    try:
        extras["files"] = site_files.find(directory)
    except (OSError, ValueError) as fault:
        module.fail_json(msg=str(fault))
    if request["action"] == "restore":
        extras |= prepare_restore(module, directory, facts)
    elif request["action"] == "drill":
        extras |= prepare_drill(module, directory, facts)
    florinctl = module.get_bin_path("florinctl", required=True)
    code, out, error = module.run_command([florinctl, "deployment", "plan"], data=json.dumps(facts))
    if code not in (0, 1):
        module.fail_json(msg=f"The workstation needs the package of this collection: {error}")
    plan = json.loads(out)
    if plan["refusals"]:
        is_drill = request["action"] == "drill"
        outcome = "The drill has failed." if is_drill else "Nothing was changed."
        module.fail_json(msg=" ".join([outcome, *plan["refusals"]]))
    for id, shard in plan["shards"].items():
        known = facts["shards"][id]
        shard.update(directory=known["directory"], cluster_id=known["cluster_id"])
        shard["urls"] = [f"https://{host}:8444" for host in shard["hosts"]]
        shard["public_urls"] = [f"https://{host}:8443" for host in shard["hosts"]]
    planned = [host for host in request["hosts"] if host["name"] in plan["nodes"]]
    for host in planned:
        describe_site(plan["nodes"][host["name"]], host, planned)
    places: dict[str, list[str]] = {}
    for host in request["hosts"] if request["action"] == "install" else []:
        node = plan["nodes"].get(host["name"], {})
        for note in unapplied(module, host, node) if "facts" in host and "wanted" in host else []:
            places.setdefault(note, []).append(host["name"])
    plan["notes"] += [f"{', '.join(names)}: {note}" for note, names in places.items()]
    for note in plan["notes"]:
        module.warn(note)
    if request["action"] in ("install", "replace", "restore"):
        extras["node_hosts"] = list_node_hosts(directory, request, plan)
    if request["action"] == "install" and extras["archiver_key"]:
        extras["rejects_archiver_key"] = rejects_archiver_key(directory, plan)
    module.exit_json(changed=False, plan=plan, listed=facts["listed"], **extras)


if __name__ == "__main__":
    main()
