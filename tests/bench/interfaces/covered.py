#!/usr/bin/python3
"""Fails unless `make bench-interfaces` has a case or a reason for every interface, and no other.

    tests/bench/interfaces/covered.py FLORINCTL

`make check` has no Node.js, so this reads the source of the cases. The first argument of `api`,
`ctl` and `page` there is a literal, and is what the case sends.
"""
import re
import subprocess
import sys
from pathlib import Path
from typing import Optional

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
CASE = re.compile(r"\b(api|ctl|page)\(['`]([^'`]+)")
REASON = re.compile(r"^  '(api|ctl|page) ([^']+)': '.+',$", re.MULTILINE)


def routes() -> list[str]:
    found, path = [], ""
    for line in (ROOT / "api/openapi.yaml").read_text().splitlines():
        if match := re.match(r"  (/\S*):", line):
            path = match[1]
        elif re.match(r"\w", line):
            path = ""
        elif path and (match := re.match(r"    (get|head|post|put|patch|delete):", line)):
            found.append(f"{match[1].upper()} {path}")
    return found


def commands(florinctl: str) -> list[str]:
    text = subprocess.run([florinctl, "--help"], check=True, capture_output=True, text=True).stdout
    listed = text.split("\ncommands:\n")[1].split("\noptions:\n")[0]
    return re.findall(r"^  ([a-z-]+(?: [a-z][a-z-]*(?=\s))?)", listed, re.MULTILINE)


def pages() -> list[str]:
    return re.findall(r"\{ name: '([^']+)'", (ROOT / "api/console/web/routes.js").read_text())


def interface_of(line: str, names: list[str]) -> Optional[str]:
    """The name that a case's line begins with. A fixed word wins over a parameter."""
    def matches(name: str) -> bool:
        return bool(re.match(re.sub(r"\{\w+\}", "[^/?]+", name) + r"($|[ ?])", line))

    return min(filter(matches, names), key=lambda name: (name.count("{"), -len(name)), default=None)


def cases() -> list[tuple[str, str]]:
    sources = "\n".join(path.read_text() for path in sorted(HERE.glob("cases/*.js")))
    return CASE.findall(re.sub(r"^\s*(//|/?\*).*", "", sources, flags=re.MULTILINE))


def main(florinctl: str) -> int:
    interfaces = {"api": routes(), "ctl": commands(florinctl), "page": pages()}
    existing = {(kind, name) for kind, names in interfaces.items() for name in names}
    excused = set(REASON.findall((HERE / "reasons.js").read_text()))
    timed, faults = set(), []
    for kind, line in cases():
        if name := interface_of(line, interfaces[kind]):
            timed.add((kind, name))
        else:
            faults.append(f"{kind} {line}: this case names nothing that exists")
    for wrong, fault in [
        (existing - timed - excused, "add a case to cases/, or a reason to reasons.js"),
        (excused - existing, "this reason names nothing that exists"),
        (excused & timed, "it has a case, so delete its reason"),
    ]:
        faults += [f"{kind} {name}: {fault}" for kind, name in sorted(wrong)]
    for fault in faults:
        print(f"{HERE.relative_to(ROOT)}: {fault}")
    counts = [len(names) for names in interfaces.values()]
    print("{} routes, {} commands and {} pages;".format(*counts), f"{len(excused)} without a case")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
