"""Checks that a node on this host could start with florin_settings, once it has the site's files.

`florind --check` reads a trial configuration in memory, so the host keeps what it has. A file that
the secrets lack must already be on the host.
"""
import os
import secrets
import tempfile
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.restorer import AS_FLORIN, make, save
from ..module_utils.site_files import ETC, FIXED

DOCUMENTATION = """
module: settings
short_description: Check florin_settings and the files that they name
description: It changes nothing, and needs the package florin.
author: The Florin maintainers
options:
  settings: {description: The host's florin_settings., type: dict, required: true}
  files: {description: "The content of each file that the host will get, by its path.", type: dict}
"""

# A new node gets the last two lines too, so florin_settings must not repeat them.
TRIAL_NODE = """cluster_id = trial
node_id = 1
data_dir = data
peer_listen = 127.0.0.1:7001
http_listen = 127.0.0.1:8081
http_trusted_proxies = 127.0.0.1
cluster_secret_file = secret
secret_box_file = box.key
"""


def write_trial(trial: Path, settings: dict[str, Any], files: dict[str, str]) -> Path:
    """Returns the trial's florin.conf. The directory `trial` stands for /etc/florin."""
    files = {str(ETC / name): secrets.token_hex(32) for name in ("secret", "box.key")} | files
    moved = {path: str(trial / Path(path).name) for path in files}
    for path, content in files.items():
        for old, new in moved.items():  # an sso_file names its ca_file by an absolute path
            content = content.replace(f'"{old}"', f'"{new}"')
        save(Path(moved[path]), content)
    lines = []
    for key, value in settings.items():
        if isinstance(value, bool):
            value = "yes" if value else "no"
        elif key.endswith("_file") and value:
            path = str(ETC / str(value))
            value = moved.get(path, path)
        if key not in FIXED:
            lines.append(f"{key} = {value}")
    save(trial / "florin.conf", TRIAL_NODE + "\n".join(lines))
    return trial / "florin.conf"


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "settings": {"type": "dict", "required": True},
        "files": {"type": "dict", "no_log": True, "default": {}},
    })
    os.umask(0o077)
    with tempfile.TemporaryDirectory(prefix="florin-settings.", dir="/run") as trial:
        config = write_trial(make(Path(trial)), module.params["settings"], module.params["files"])
        command = [*AS_FLORIN, "florind", "--config", str(config), "--check"]
        code, _, error = module.run_command(command, cwd=trial)
    if code != 0:
        module.fail_json(msg="A new node could not start here with florin_settings: "
                             f"{error.replace(trial, str(ETC)).strip()}. Correct the setting or "
                             "its file. The hosts get /etc/florin/NAME from files/NAME, so put "
                             "the file there in every copy of the secrets.")
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
