"""Lists the remote, plans a point and stages a node, for a restore and for a drill alike.

Every program runs as the user florin, and ends if the worker of job.py is killed.
"""
import hashlib
import json
import os
import pwd
import re
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from .job import Job, Refusal

AS_FLORIN = "setpriv --reuid florin --regid florin --init-groups --pdeathsig KILL --".split()
PROGRESS = "progress: "
# The names of layout.h, with the shard, the history and the log index.
HISTORY = r"shard-([^/]+)/(\d{8}T\d{6}\.\d{3}Z-[^/]+)"
BASE = re.compile(HISTORY + r"/base/(\d+)-\d+-\d+\.zst(?:\.age)?")
BUCKET = re.compile(HISTORY + r"/log/(\d+)")
SEGMENT = re.compile(HISTORY + r"/log/\d+/\d+-(\d+)\.zst(?:\.age)?")


def fingerprint(*values: Any) -> str:
    return hashlib.sha256(json.dumps(values, sort_keys=True).encode()).hexdigest()[:16]


def load(path: Path) -> Any:
    return json.loads(path.read_text()) if path.exists() else {}


def save(path: Path, text: str) -> None:
    """Writes a file of the user florin, whole or not at all."""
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


def remove(path: Path) -> None:
    """Follows no symbolic link."""
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def matches(pattern: re.Pattern[str], paths: list[str]) -> list[re.Match[str]]:
    return [found for path in paths if (found := pattern.fullmatch(path))]


class Restorer:
    """Works in the directory `work`, with the secrets in the directory `keys`."""

    def __init__(self, job: Job, work: Path, keys: Path, request: dict[str, Any],
                 rclone_settings: dict[str, str]) -> None:
        self.job, self.work, self.keys, self.request = job, work, keys, request
        self.download = work / f"copy-{fingerprint(request['remote'])}"
        self.scratch = work / "scratch"
        self.environment = {
            **os.environ,
            **{name: str(value) for name, value in rclone_settings.items() if value},
            "FLORIN_PROGRESS": "yes",
            "HOME": pwd.getpwnam("florin").pw_dir,
            "RCLONE_CONFIG": str(keys / "rclone.conf"),
            "TMPDIR": str(self.scratch),
        }

    def run(self, activity: str, *command: Any) -> tuple[str, list[str]]:
        """Returns the program's output and its messages, or refuses with those messages."""
        self.job.show(activity)
        remove(self.scratch)
        make(self.scratch)
        messages = []
        with tempfile.TemporaryFile("w+", dir=self.work) as output, subprocess.Popen(
                [*AS_FLORIN, *command], env=self.environment, cwd=self.work, stdout=output,
                stderr=subprocess.PIPE, text=True, errors="replace") as program:
            for line in program.stderr or []:
                if line.startswith(PROGRESS):
                    self.job.show(f"{activity}: {line.removeprefix(PROGRESS).strip()}")
                else:
                    messages.append(line.strip())
            if program.wait() != 0:
                raise Refusal(" ".join(messages) or f"{command[0]} ended: {program.returncode}.")
            output.seek(0)
            return output.read(), messages

    def florinctl(self, activity: str, command: str, *options: Any) -> tuple[str, list[str]]:
        return self.run(activity, "florinctl", command, self.download.name,
                        "--remote", self.request["remote"],
                        "--identity", self.keys / "archive-identity.txt", *options)

    def list_paths(self, *options: str) -> list[str]:
        output, _ = self.run("listing the remote", "rclone", "lsjson", "-R", *options,
                             "--no-modtime", "--no-mimetype", "--progress=false", "--",
                             self.request["remote"])
        return [entry["Path"] for entry in json.loads(output)]

    def list_remote(self) -> tuple[list[str], dict[str, int]]:
        """Returns the paths down to the bases and buckets, and each history's last log index.

        A month has over a million segments, and an expiry can leave thousands of empty buckets. So
        only each history's last two buckets are listed. Segments are uploaded in order and expire
        in order, but an interrupted upload can leave the last bucket empty.
        """
        paths = sorted(self.list_paths("--max-depth=4"))
        buckets: dict[tuple[str, str], list[str]] = {}
        for bucket in sorted(matches(BUCKET, paths), key=lambda found: int(found[3])):
            buckets.setdefault((bucket[1], bucket[2]), []).append(bucket[0])
        filters = [f"--include=/{path}/*" for own in buckets.values() for path in own[-2:]]
        segments = matches(SEGMENT, self.list_paths(*filters)) if filters else []
        ends: dict[str, int] = {}
        for file in segments + matches(BASE, paths):
            key = f"{file[1]}/{file[2]}"
            ends[key] = max(ends.get(key, 0), int(file[3]))
        return paths, ends

    def drop_stale_downloads(self, paths: list[str]) -> None:
        """A history that the remote no longer has must not be chosen from an earlier download."""
        listed = set(paths)
        for pattern in ("shard-*", "shard-*/*", "shard-*/*/*/*"):
            for path in list(self.download.glob(pattern)):
                if str(path.relative_to(self.download)) not in listed:
                    remove(path)

    def plan(self) -> tuple[Any, list[str]]:
        """Returns the output of `restore-plan`, and its warnings."""
        options = [f"--history={each}" for each in self.request["history"]]
        if self.request["time"]:
            options += ["--to-time", self.request["time"]]
        options += ["--json", "--force", "--out=plan.json", *shlex.split(self.request["options"])]
        try:
            output, warnings = self.florinctl("planning", "restore-plan", *options)
        except Refusal as refusal:
            if "no identity matched" not in str(refusal):  # age's words
                raise
            raise Refusal(f"{str(refusal).rstrip('.')}. If archive.pub was rotated, copy the "
                          "current archive-identity.txt into these secrets.") from refusal
        return json.loads(output), warnings

    def stage(self, activity: str, point: Any, config: Path, *options: str) -> None:
        """Makes the node of `config`, and checks the secrets against the node's ledger."""
        save(self.work / "plan.json", json.dumps(point))
        self.florinctl(activity, "restore", "--plan=plan.json", f"--config={config}", "--strict",
                       f"--check-key={self.keys / 'operator.key'}", *options)
