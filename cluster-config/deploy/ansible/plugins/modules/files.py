"""Writes several files in one call. The module `copy` needs five round trips for each."""
import os
import re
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


def write(module: AnsibleModule, file: dict[str, Any], differences: dict[str, list[str]]) -> None:
    path, new = Path(file["path"]), Path(file["path"] + ".new")
    content = (file["content"].rstrip("\n") + "\n").encode()
    old = path.read_bytes() if path.exists() else b""
    if old == content:
        return
    # Only the first words of the lines that differ, and only of a file that everyone may read.
    lines = set(old.splitlines()) ^ set(content.splitlines()) if file["mode"] == "0644" else set()
    names = re.findall(rb"(?m)^[ \t-]*((?:acl |export |server )?\w[\w-]*)", b"\n".join(lines))
    differences[str(path)] = sorted({name.decode() for name in names if old})
    if module.check_mode:
        return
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


def main() -> None:
    files = {"type": "list", "elements": "dict", "required": True, "options": FILE}
    module = SilentModule(argument_spec={"files": files}, supports_check_mode=True)
    os.umask(0o077)
    differences: dict[str, list[str]] = {}
    for file in (file for file in module.params["files"] if file["content"]):
        write(module, file, differences)
    module.exit_json(changed=bool(differences), differences=differences)


if __name__ == "__main__":
    main()
