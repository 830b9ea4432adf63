"""Runs a module's work in the background of its host, so that the playbook can show its progress.

Ansible shows nothing while a module runs, and a step of a restore can take hours. So the action
plugin calls the module again and again, with the same `job` id. The first call starts a worker.
Each call waits a few seconds, and returns the worker's progress or its result.

One worker runs at a time. It goes on if the playbook is killed, and the next playbook waits for it.
Ansible's own `async` is no option, because it writes the module's secrets to the disk.
"""
import fcntl
import json
import os
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

RUN = Path("/run/florin-restore")  # in memory
STATE = RUN / "job.json"
WAIT_S = 10


class Refusal(Exception):
    """Ends the work, with a message for the operator."""


class Job:
    """What the worker tells the module's later calls."""

    def __init__(self, id: str) -> None:
        self.id = id
        self.warnings: list[str] = []

    def publish(self, **state: Any) -> None:
        new = STATE.with_suffix(".new")
        new.write_text(json.dumps({"id": self.id, "warnings": self.warnings, **state}))
        new.replace(STATE)

    def show(self, progress: str) -> None:
        self.publish(progress=progress)


def read_state() -> Any:
    return json.loads(STATE.read_text()) if STATE.exists() else {}


def start_worker(job: Job, work: Callable[[Job], Any]) -> None:
    """The worker inherits the caller's lock, and holds it until it ends."""
    job.publish()
    if os.fork() != 0:
        return
    try:
        os.setsid()
        null = os.open(os.devnull, os.O_RDWR)
        for stream in range(3):
            os.dup2(null, stream)
        job.publish(result=work(job))
    except Refusal as refusal:
        job.publish(error=str(refusal))
    except Exception as error:
        job.publish(error=f"The step failed: {error!r}")
    finally:
        os._exit(0)


def collect(job: Job, work: Callable[[Job], Any]) -> Any:
    """Returns the job's last state once its worker has ended. Starts the worker if it is due."""
    lock = os.open(RUN, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        if read_state().get("id") == job.id:
            return read_state()
        start_worker(job, work)
    except BlockingIOError:
        pass
    finally:
        os.close(lock)
    return None


def attend(module: AnsibleModule, work: Callable[[Job], Any]) -> None:
    """Ends the module with the result of `work`, or with `running` and the progress."""
    job, deadline = Job(module.params["job"]), time.monotonic() + WAIT_S
    os.umask(0o077)
    RUN.mkdir(exist_ok=True)
    RUN.chmod(0o711)
    while (state := collect(job, work)) is None and time.monotonic() < deadline:
        time.sleep(0.05)
    if state is None:
        state = read_state()
        waiting = "" if state.get("id") == job.id else "waiting for an earlier playbook's step: "
        module.exit_json(running=True, progress=waiting + state.get("progress", "working"))
    for warning in state["warnings"]:
        module.warn(warning)
    if "result" not in state:
        module.fail_json(msg=state.get("error", "The step was killed. Repeat the playbook."))
    module.exit_json(changed=True, result=state["result"])
