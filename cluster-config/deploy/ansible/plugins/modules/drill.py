"""The drill's work on its own host: plan, and then stage, start and read a copy of each shard.

Everything lies in one directory, and nothing outside it is written. The whole drill is one job, so
it removes its secrets and copies even if the playbook is killed.
"""
import json
import secrets
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.job import Job, Refusal, attend
from ..module_utils.restorer import AS_FLORIN, Restorer, make, remove, save

DOCUMENTATION = """
module: drill
short_description: Restore a practice copy of each shard, and read it
description: The result has the point, and the seconds that each step took.
author: The Florin maintainers
options:
  step: {description: "run, or remove to delete the drill's directory.", required: true}
  request: {description: "The remote, and the time or histories.", type: dict}
  clusters: {description: The cluster_id of each shard., type: dict}
  secrets: {description: The content of each file that a restore needs., type: dict}
  rclone_settings: {description: Variables for rclone., type: dict}
  keep: {description: Leave the directory after a drill that has passed., type: bool}
  job: {description: The action plugin sets it.}
"""

DIRECTORY = Path("/var/lib/florin-drill")
KEYS = DIRECTORY / "keys"
START_LIMIT_S = 12 * 3600  # a terabyte's filter of ids may have to be built first


def remove_directory() -> None:
    """The directory may be the mount point of a large disk, which then stays."""
    for entry in DIRECTORY.glob("*"):
        if entry.name != "lost+found":
            remove(entry)
    with suppress(OSError):
        DIRECTORY.rmdir()


def free_ports() -> tuple[int, int]:
    any_port = ("127.0.0.1", 0)
    with socket.create_server(any_port) as one, socket.create_server(any_port) as two:
        return one.getsockname()[1], two.getsockname()[1]


def write_config(shard: str, cluster_id: str) -> tuple[Path, int]:
    """Returns the path and the HTTP port. With a secret of its own, the copy is no node's peer."""
    peer_port, http_port = free_ports()
    save(KEYS / "secret", secrets.token_hex(32))
    lines = [
        f"cluster_id = {cluster_id}",
        "node_id = 1",
        f"member = 1 127.0.0.1:{peer_port}",
        f"data_dir = {DIRECTORY}/node-{shard}",
        f"peer_listen = 127.0.0.1:{peer_port}",
        f"http_listen = 127.0.0.1:{http_port}",
        "http_threads = 32",
        "reports = no",
        f"cluster_secret_file = {KEYS}/secret",
        f"secret_box_file = {KEYS}/box.key",
        *(f"secret_box_accept_file = {key}" for key in sorted(KEYS.glob("retired-*.key"))),
    ]
    config = DIRECTORY / f"node-{shard}.conf"
    save(config, "\n".join(lines))
    return config, http_port


def read_position(port: int) -> tuple[int, Any]:
    """Returns the HTTP status and the answer. The status is 503 while the node does not listen."""
    key = (KEYS / "operator.key").read_text("utf-8-sig").strip()
    try:
        connection = HTTPConnection("127.0.0.1", port, timeout=30)
        connection.request("GET", "/v1/ledger/position", headers={"Authorization": f"Bearer {key}"})
        response = connection.getresponse()
        return response.status, json.load(response)
    except (OSError, HTTPException):
        return 503, "no answer"


def start_and_read(config: Path, port: int, point: dict[str, Any]) -> None:
    """Starts the copy, and checks with operator.key that its ledger ends at the point."""
    log, deadline = config.with_suffix(".log"), time.monotonic() + START_LIMIT_S
    command = [*AS_FLORIN, "florind", "--config", str(config)]
    with log.open("w") as out, subprocess.Popen(command, stderr=out, cwd=DIRECTORY) as node:
        try:
            status, answer = read_position(port)
            while status in (503, 504) and node.poll() is None and time.monotonic() < deadline:
                time.sleep(0.1)
                status, answer = read_position(port)
        finally:
            node.terminate()
    if status in (503, 504):
        last_lines = " ".join(log.read_text(errors="replace").splitlines()[-3:])
        raise Refusal(f"The copy of the shard {point['shard']} did not start. {last_lines}")
    if status != 200 or answer["seq"] != point["seq"]:
        raise Refusal(f"The copy of the shard {point['shard']} should end at seq {point['seq']}, "
                      f"but it answers operator.key with {status}: {answer}")


@contextmanager
def timed(seconds: dict[str, float], step: str) -> Iterator[None]:
    began = time.monotonic()
    yield
    seconds[step] = round(time.monotonic() - began, 1)


def rehearse(job: Job, params: dict[str, Any]) -> dict[str, Any]:
    """One copy exists at a time, so the disk needs room only for the largest shard."""
    for name, content in params["secrets"].items():
        save(make(KEYS) / name, content)
    restorer = Restorer(job, DIRECTORY, KEYS, params["request"], params["rclone_settings"])
    seconds: dict[str, float] = {}
    with timed(seconds, "planning and verifying the books"):
        plan, warnings = restorer.plan()
    job.warnings += warnings
    # The workstation refuses a point that has a shard which the inventory lacks.
    for point in (point for point in plan["shards"] if point["shard"] in params["clusters"]):
        shard = point["shard"]
        config, port = write_config(shard, params["clusters"][shard])
        with timed(seconds, f"staging the shard {shard}"):
            restorer.stage(f"staging the shard {shard}", plan, config, "--drill")
        job.show(f"starting the shard {shard}")
        with timed(seconds, f"starting and reading the shard {shard}"):
            start_and_read(config, port, point)
        if not params["keep"]:
            remove(DIRECTORY / f"node-{shard}")
    return {"point": plan, "times": [f"{step}: {took} s" for step, took in seconds.items()]}


def run(job: Job, params: dict[str, Any]) -> Any:
    remove_directory()
    if params["step"] == "remove":
        return None
    try:
        make(DIRECTORY)
        result = rehearse(job, params)
    except BaseException:
        remove_directory()
        raise
    if params["keep"]:
        # A kept copy starts without these two, which would open the whole remote.
        remove(KEYS / "archive-identity.txt")
        remove(KEYS / "rclone.conf")
    else:
        remove_directory()
    return result


def main() -> None:
    module = AnsibleModule(argument_spec={
        "step": {"required": True, "choices": ["run", "remove"]},
        "request": {"type": "dict"},
        "clusters": {"type": "dict"},
        "secrets": {"type": "dict", "no_log": True, "default": {}},
        "rclone_settings": {"type": "dict", "default": {}},
        "keep": {"type": "bool", "default": False},
        "job": {},
    })
    attend(module, lambda job: run(job, module.params))


if __name__ == "__main__":
    main()
