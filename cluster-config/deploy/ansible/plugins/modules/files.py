"""Writes several files in one call. The module `copy` needs five round trips for each."""
import os
import shutil
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: files
short_description: Write files in order, each whole or not at all
description: A file that already has its content stays as it is. No content is logged.
author: The Florin maintainers
options:
  files:
    description:
      - Each has a `path` and, unless it is to be left alone, a `content`.
      - It may have an `owner`, a `mode` (0600), a `validate` command with %s, and `backup`.
    type: list
    required: true
"""

FILE = {
    "path": {"type": "path", "required": True},
    "content": {"type": "str", "no_log": True},
    "owner": {"type": "str"},
    "mode": {"type": "str", "default": "0600"},
    "validate": {"type": "str"},
    "backup": {"type": "bool", "default": False},
}


class SilentModule(AnsibleModule):  # type: ignore[misc]
    def log(self, *args: Any, **kwargs: Any) -> None:
        """Ansible's entry in the journal would have each nested secret of several lines."""


def write(module: AnsibleModule, file: dict[str, Any]) -> bool:
    path, new = Path(file["path"]), Path(file["path"] + ".new")
    content = (file["content"].rstrip("\n") + "\n").encode()
    if path.exists() and path.read_bytes() == content:
        return False
    path.parent.mkdir(exist_ok=True)
    with new.open("wb") as out:
        out.write(content)
        out.flush()
        os.fsync(out.fileno())
    if file["owner"]:
        shutil.chown(new, file["owner"], file["owner"])
    new.chmod(int(file["mode"], 8))
    code, _, error = module.run_command(file["validate"] % new) if file["validate"] else (0, "", "")
    if code != 0:
        new.unlink()
        module.fail_json(msg=f"{path} was not changed, because the new file is invalid: {error}")
    if file["backup"]:
        module.backup_local(str(path))
    new.replace(path)
    return True


def main() -> None:
    files = {"type": "list", "elements": "dict", "required": True, "options": FILE}
    module = SilentModule(argument_spec={"files": files})
    os.umask(0o077)
    written = [write(module, file) for file in module.params["files"] if file["content"]]
    module.exit_json(changed=any(written))


if __name__ == "__main__":
    main()
