"""The playbook's options that name files, for a nested Ansible. Any other may hold a secret."""
from os.path import isfile
from typing import Any

from ansible import context
from ansible.plugins.lookup import LookupBase


class LookupModule(LookupBase):  # type: ignore[misc]
    def run(self, *args: Any, **kwargs: Any) -> list[str]:
        given = context.CLIARGS
        pairs = [("vault-password-file", file) for file in given["vault_password_files"]]
        pairs += [("vault-id", id) for id in given["vault_ids"]]
        pairs += [("extra-vars", file) for file in given["extra_vars"] if file.startswith("@")]
        pairs += [("become-password-file", given["become_password_file"] or "")]
        # A pipe or a prompt cannot be read again.
        return [f"--{key}={at}" for key, at in pairs if isfile(at) or isfile(at.partition("@")[2])]
