"""A host's steps of a restore. florinctl has decided on each, and each can be repeated."""
import fcntl
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: restore
short_description: Do one step of a restore on a host
description: The new node is staged in the data directory, beside the old node's data.
author: The Florin maintainers
options:
  step: {description: "facts, plan, stage, record, clear, place or finish.", required: true}
  data_dir: {description: The node's data directory., type: path, required: true}
  record: {description: That of `florinctl deployment plan`., type: dict}
  config: {description: The new node's florin.conf.}
  secrets: {description: The content of each file that `plan` and `stage` need., type: dict}
"""

CONFIG, RECORD = Path("/etc/florin/florin.conf"), Path("/etc/florin/restore.json")
KEYS = Path("/run/florin-restore")  # in memory, so the archive's identity reaches no disk
ARCHIVE = Path("/var/lib/florin-archive")
BESIDE = re.compile(r"before-(?!recovery)|restore$|lost\+found$")  # not the old node's own


def fingerprint(*values: Any) -> str:
    return hashlib.sha256(json.dumps(values, sort_keys=True).encode()).hexdigest()[:16]


def load(path: Path) -> Any:
    return json.loads(path.read_text()) if path.exists() else {}


def save(path: Path, text: str) -> None:
    new = path.with_suffix(".new")
    with new.open("w") as out:
        print(text.rstrip(), file=out, flush=True)
        os.fsync(out.fileno())
    shutil.chown(new, "florin", "florin")
    new.replace(path)


def make(directory: Path) -> Path:
    directory.mkdir(0o700, exist_ok=True)
    shutil.chown(directory, "florin", "florin")
    return directory


def archived() -> dict[str, Any]:
    """Where this host's own archive of each shard ends."""
    ends: dict[str, tuple[str, int]] = {}
    for path in ARCHIVE.glob("shard-*/*/log/*/*"):
        if found := re.search(r"shard-([^/]+)/([^/]+)/log/\d+/\d+-(\d+).zst(.age)?$", str(path)):
            ends[found[1]] = max(ends.get(found[1], ("", 0)), (found[2], int(found[3])))
    return {id: {"history": history, "index": index} for id, (history, index) in ends.items()}


class Host(AnsibleModule):  # type: ignore[misc]
    def __init__(self) -> None:
        spec: Any = {"step": {}, "data_dir": {}, "config": {}, "record": {"type": "dict"}}
        secrets = {"type": "dict", "no_log": True, "default": {}}
        super().__init__({**spec, "secrets": secrets}, supports_check_mode=True)
        self.data, self.given = Path(self.params["data_dir"]), self.params["record"]
        self.work = self.data / "restore"
        self.staged = self.work / "node"

    def run(self, *command: Any) -> str:
        env = {**os.environ, "RCLONE_CONFIG": f"{KEYS}/rclone.conf", "TMPDIR": str(self.staged)}
        done = subprocess.run(["runuser", "-u", "florin", "--", *command], env=env, cwd=self.work,
                              capture_output=True, text=True, pass_fds=[self.lock], check=False)
        if done.returncode != 0:
            self.fail_json(msg=f"No old data was set aside. {done.stderr.strip()}")
        self.said = done.stderr.splitlines()
        return done.stdout

    def florinctl(self, command: str, *options: Any) -> str:
        remote = self.given["request"]["remote"]
        (self.work / "staged.json").unlink(missing_ok=True)
        shutil.rmtree(make(self.staged))
        make(self.staged)
        return self.run("florinctl", command, f"copy-{fingerprint(remote)}", "--remote", remote,
                        "--identity", KEYS / "archive-identity.txt", *options)

    def facts(self) -> dict[str, Any]:
        _, out, _ = self.run_command(f"runuser -u florin -- florind --config {CONFIG} --facts")
        staged = load(self.work / "staged.json") if (self.staged / "raft").exists() else {}
        return {**json.loads(out or "{}"), "archived": archived(), "staged": staged.get("record")}

    def plan(self) -> Any:
        """A plan takes hours, so it is kept while the remote and the hosts stay as they are."""
        request, file = self.given["request"], self.work / "planned.json"
        listing = self.run("rclone", "lsf", "-R", "--format=ps", "--", request["remote"])
        key = fingerprint(self.given, sorted(listing.splitlines()))
        if load(file).get("key") != key:
            options = [f"--history={each}" for each in request["history"]]
            options += ["--to-time", request["time"]] if request["time"] else []
            options += ["--json", "--force", "--out=plan.json", *shlex.split(request["options"])]
            point = json.loads(self.florinctl("restore-plan", *options))
            save(file, json.dumps({"key": key, "point": point, "warnings": self.said}))
        for warning in load(file)["warnings"]:
            self.warn(warning)
        return load(file)["point"]

    def stage(self) -> None:
        key = fingerprint(self.params)
        if load(self.work / "staged.json").get("key") != key or not (self.staged / "raft").exists():
            config = re.sub(r"(?m)^\s*data_dir\b.*", "", self.params["config"])
            save(KEYS / "conf", f"data_dir = {self.staged}\n{config}")
            save(self.work / "plan.json", json.dumps(self.given["point"]))
            later = {"--verify-later"} & set(self.given["request"]["options"].split())
            self.florinctl("restore", "--plan=plan.json", "--strict", f"-c{KEYS}/conf", *later)
            save(self.work / "staged.json", json.dumps({"key": key, "record": self.given}))

    def record(self) -> None:
        save(RECORD, json.dumps(self.given, indent=2))

    def clear(self) -> None:
        """The log goes first: without it the node does not start."""
        aside = self.data / f"before-restore.{self.given['generation']}"
        done = self.work / aside.name
        if (self.data / "raft").exists():  # the operator may have put the old data back
            done.unlink(missing_ok=True)
        CONFIG.with_name("newcomer.json").unlink(missing_ok=True)  # or install reuses the old id
        for entry in sorted(self.data.iterdir(), key=lambda entry: entry.name != "raft"):
            if CONFIG.exists() and not done.exists() and not BESIDE.match(entry.name):
                save(make(aside) / CONFIG.name, CONFIG.read_text())
                entry.rename(aside / entry.name)
        done.touch()

    def place(self) -> None:
        for entry in sorted(self.staged.glob("*"), key=lambda entry: entry.name == "raft"):
            entry.rename(self.data / entry.name)

    def finish(self) -> None:
        config = CONFIG.read_text() if CONFIG.exists() else ""
        if "= retired-" in config:
            save(CONFIG, re.sub(r"secret_box_accept_file = retired-.*\n", "", config))
        for key in CONFIG.parent.glob("retired-?.key"):
            key.unlink()
        shutil.rmtree(self.work)
        kept = {name: self.given[name] for name in ("generation", "request")}
        save(RECORD, json.dumps({**kept, "finished": True}))

    def change(self) -> Any:
        """The step of a killed playbook may still run, and is waited for."""
        self.lock = os.open(make(KEYS), os.O_RDONLY)
        fcntl.flock(self.lock, fcntl.LOCK_EX)
        try:
            make(self.data)
            make(self.work)
            for name, content in self.params["secrets"].items():
                save(KEYS / name, content)
            return getattr(self, self.params["step"])()
        finally:
            for key in KEYS.iterdir():
                key.unlink()
            self.run_command(["sync", "-f", str(self.data), str(CONFIG.parent)])


def main() -> None:
    host = Host()
    os.umask(0o077)
    changes = host.params["step"] != "facts"
    host.exit_json(changed=changes, result=host.change() if changes else host.facts())


if __name__ == "__main__":
    main()
