"""Tries whether archive-identity.txt in the secrets decrypts what an archiver would write."""
import shutil
import subprocess
from pathlib import Path
from typing import Any


def age(data: bytes, *options: Any) -> bytes:
    """Returns nothing after a failure. Without a terminal, age cannot wait for a passphrase."""
    return subprocess.run(["age", *options], input=data, capture_output=True, check=False,
                          start_new_session=True).stdout


def decrypts(identity: Path, *recipients: Any) -> bool:
    return age(age(b"trial", *recipients), "--decrypt", "--identity", identity) == b"trial"


def complete(facts: dict[str, Any], directory: Path) -> None:
    """Adds the facts `decryptable` of plan.h, unless the workstation lacks age or the files."""
    identity, public = directory / "archive-identity.txt", directory / "archive.pub"
    if not (shutil.which("age") and identity.is_file() and public.is_file()):
        return
    facts["workstation"]["decryptable"] = decrypts(identity, "--recipients-file", public)
    for archiver in (host["facts"]["archiver"] for host in facts["hosts"] if "facts" in host):
        options = [f"--recipient={key}" for key in archiver["public_keys"]]
        archiver["decryptable"] = bool(options) and decrypts(identity, *options)
