"""Calls a module of module_utils/job.py until its work has ended, and prints the progress."""
import uuid
from typing import Any

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display


class ActionModule(ActionBase):  # type: ignore[misc]
    def run(self, tmp: Any = None, task_vars: Any = None) -> Any:
        super().run(tmp, task_vars)
        arguments = {**self._task.args, "job": uuid.uuid4().hex}
        shown = None
        try:
            while True:
                result = self._execute_module(module_args=dict(arguments), task_vars=task_vars)
                if not result.get("running"):
                    return result
                if result["progress"] != shown:
                    shown = result["progress"]
                    Display().display(f"{task_vars['inventory_hostname']}: {shown}")
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)
