"""The files that a site's settings name, such as its sso_file, and what the playbooks own instead.

Every node's host gets files/NAME of the secrets as /etc/florin/NAME.
"""
import re
from pathlib import Path

ETC = Path("/etc/florin")
BYTES_MAX = 1 << 20
# The keys that florin.conf.j2 never takes from florin_settings.
FIXED = ("cluster_id node_id data_dir peer_listen http_listen http_trusted_proxies advertise_url "
         "peer_certificate_file peer_key_file peer_authority_file").split()
OWNED = re.compile(r"(florin|rclone)\.conf|secret|(archive-)?ca\.crt|archive\.(env|key|pub)|.*\.new"
                   r"|(box|operator|retired-\d)\.key|node-\d+\.(crt|key)|(newcomer|restore)\.json")


def is_small_text(path: Path) -> bool:
    if not path.is_file() or path.stat().st_size > BYTES_MAX:
        return False
    try:
        return bool(path.read_text("utf-8").strip())
    except UnicodeError:
        return False


def find(directory: Path) -> dict[str, str]:
    """Returns each file's path in the secrets, by its path on a host. Raises ValueError.

    Hidden files and an editor's backups are left out.
    """
    paths = sorted(path for path in directory.glob("files/[!.#]*") if not path.name.endswith("~"))
    for path in paths:
        if OWNED.fullmatch(path.name):
            raise ValueError(f"The playbooks write {ETC / path.name} themselves. Rename {path}.")
        if not is_small_text(path):
            raise ValueError(f"{path} must be a file of UTF-8 text, not empty, of at most 1 MiB.")
    return {str(ETC / path.name): str(path) for path in paths}
