"""Reports a host's Florin files and units. It needs no Florin package, and changes nothing."""
import hashlib
import json
import os
import re
import shutil
import socket
import subprocess
from contextlib import suppress
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: host_facts
short_description: Report a host's Florin files and units
description:
  - The result `facts` is input for `florinctl deployment plan`. It holds no secret.
  - The fact `florin` has the latest result.
  - The result `addresses` has the IPv4 address that this host finds for each of `names`.
author: The Florin maintainers
options:
  names: {description: The other hosts., type: list, default: []}
"""

ETC = Path("/etc/florin")
PROXY = Path("/etc/haproxy")
ARCHIVER_FILES = [ETC / f"archive.{kind}" for kind in ("env", "key", "pub")] + [ETC / "rclone.conf"]
PUBLIC_KEY = re.compile(r"(?m)^(?:age1|ssh-)[^\r\n]*")
PACKAGES = "age|ca-certificates|curl|florin|haproxy|openssl|rclone"


def output(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def read(path: Path) -> bytes:
    return path.read_bytes() if path.is_file() else b""


def digest(path: Path) -> str:
    content = read(path).strip()
    return hashlib.sha256(content).hexdigest() if content else ""


def has_files(directory: Path) -> bool:
    def fail(error: OSError) -> None:
        raise error  # A failing disk is not an empty one.

    walk = os.walk(directory, onerror=fail)
    beside = re.compile(re.escape(str(directory)) + r"/(before-(?!recovery)|restore(/|$))")
    return directory.exists() and any(files for at, _, files in walk if not beside.match(at))


def unit(name: str, loaded_at: str, files: list[Path]) -> dict[str, bool]:
    """A running unit is stale if one of its files is newer than its property `loaded_at`."""
    shown = subprocess.check_output(["systemctl", "show", "--timestamp=us+utc", name], text=True)
    state = dict(re.findall(r"^(\w+)=(.*)", shown, re.MULTILINE))
    active = state["ActiveState"] in ("active", "reloading")
    stale = outdated = False
    if active:
        since = datetime.strptime(state[loaded_at], "%a %Y-%m-%d %H:%M:%S.%f UTC")
        since_s = since.replace(tzinfo=timezone.utc).timestamp()
        stale = any(file.exists() and file.stat().st_mtime > since_s for file in files)
        outdated = os.path.realpath(f"/proc/{state['MainPID']}/exe").endswith(" (deleted)")
    enabled = state.get("UnitFileState") == "enabled"
    return {"active": active, "enabled": enabled, "stale": stale, "outdated": outdated}


def gather() -> dict[str, Any]:
    config = read(ETC / "florin.conf").decode("utf-8-sig")
    pairs = re.findall(r"^[ \t]*(\w+)[ \t]*=[ \t]*(.*?)(?:[ \t]+#.*)?\s*?$", config, re.MULTILINE)
    settings = {key: value.strip('"') for key, value in pairs}
    data_dir = ETC / settings.get("data_dir", "/var/lib/florin")
    installed = output("dpkg-query", "-W", "-f=${Package} ${db:Status-Status}\n")
    proxy_files = [PROXY / "haproxy.cfg", *PROXY.glob("florin/*")]
    facts = {
        "packages": re.findall(f"^({PACKAGES}) installed$", installed, re.MULTILINE),
        "config": config.splitlines(),
        "settings": settings,
        "version": output("dpkg-query", "-W", "-f=${Version}", "florin"),
        "cluster_id": settings.get("cluster_id", ""),
        "node_id": int(settings.get("node_id", 0)),
        "members": [value for key, value in pairs if key == "member"],
        "secret": digest(ETC / settings.get("cluster_secret_file", "secret")),
        "box": digest(ETC / settings.get("secret_box_file", "box.key")),
        "data": has_files(data_dir),
        "data_dir": str(data_dir),
        **unit("florind", "ExecMainStartTimestamp", [ETC / "florin.conf"]),
        "proxied": (PROXY / "florin/api.pem").exists(),
        "proxy": unit("haproxy", "StateChangeTimestamp", proxy_files),
        "archiver": {
            "configured": (ETC / "archive.env").exists(),
            "uploads": bool(re.search(rb"(?m)^[^#\n]*--upload-command", read(ETC / "archive.env"))),
            "encrypts": bool(re.search(rb"(?m)^[^#\n]*--recipient", read(ETC / "archive.env"))),
            "recipient": digest(ETC / "archive.pub"),
            "public_keys": PUBLIC_KEY.findall(read(ETC / "archive.pub").decode(errors="replace")),
            "key": digest(ETC / "archive.key"),
            **unit("florin-archive", "ExecMainStartTimestamp", ARCHIVER_FILES),
        },
    }
    if facts["proxied"] and shutil.which("openssl"):
        text = output("openssl", "x509", "-in", f"{PROXY}/florin/api.pem", "-ext", "subjectAltName")
        names = re.findall(r"(?:dns|ip address):([^,\s]+)", text.lower())
        facts["api"] = {"digest": digest(PROXY / "florin/api.pem"), "names": names}
    proxy_config = read(PROXY / "haproxy.cfg")
    if not proxy_config.startswith(b"# Written by the playbook"):
        keys = ("http_listen", "https_listen", "http_trusted_proxies")
        listeners = {key: settings.get(key, "") for key in keys}
        facts["listeners"] = {**listeners, "haproxy": b"\nbackend " in proxy_config}
    for note in ("newcomer", "restore"):
        if (ETC / f"{note}.json").exists():
            facts[note] = json.loads(read(ETC / f"{note}.json"))
    return facts


def look_up(names: list[str]) -> dict[str, str]:
    """While DNS is down, a name keeps the address that HAProxy's file has for it."""
    proxy_config = read(PROXY / "haproxy.cfg").decode(errors="replace")
    addresses = dict(re.findall(r"([^\s@]+):\d+ init-addr libc,([\d.]+)", proxy_config))
    for name in names:
        with suppress(OSError, UnicodeError):
            addresses[name] = min(socket.gethostbyname_ex(name)[2])
    return addresses


def main() -> None:
    names = {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(argument_spec={"names": names}, supports_check_mode=True)
    facts, addresses = gather(), look_up(module.params["names"])
    module.exit_json(facts=facts, addresses=addresses, ansible_facts={"florin": facts})


if __name__ == "__main__":
    main()
