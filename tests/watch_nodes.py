#!/usr/bin/python3
"""Runs a test script, and fails if one of the nodes that it has put in the background ends unasked.

    tests/watch_nodes.py COMMAND...

A shell cannot read the exit code of a process that it has detached, so this program adopts such
processes. A node may stop in order, or be killed by SIGKILL. A script that expects another exit
code adds that code, as a line, to the file that $EXPECTED_EXITS names.
"""
import ctypes
import os
import signal
import sys
import tempfile

PR_SET_CHILD_SUBREAPER = 36
ASKED_FOR = {0, -signal.SIGKILL, -signal.SIGTERM}


def ended_children(script):
    """Yields each child's pid, name and code, until the script and every ended child is reaped."""
    flags = os.WEXITED | os.WNOWAIT
    try:
        while ended := os.waitid(os.P_ALL, 0, flags):
            with open(f"/proc/{ended.si_pid}/comm") as comm:
                name = comm.read().strip()
            yield ended.si_pid, name, os.waitstatus_to_exitcode(os.waitpid(ended.si_pid, 0)[1])
            if ended.si_pid == script:
                flags |= os.WNOHANG
    except ChildProcessError:
        return


def main():
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        sys.exit("cannot adopt the test's processes")
    with tempfile.NamedTemporaryFile("r") as expected:
        script = os.posix_spawnp(sys.argv[1], sys.argv[1:],
                                 {**os.environ, "EXPECTED_EXITS": expected.name},
                                 setsigdef=[signal.SIGPIPE, signal.SIGXFSZ])
        # The script gets these signals too, and must have the time to stop its nodes.
        for name in (signal.SIGINT, signal.SIGTERM):
            signal.signal(name, signal.SIG_IGN)
        ends = list(ended_children(script))
        allowed = ASKED_FOR | {int(code) for code in expected.read().split()}
    unasked = [(pid, code) for pid, name, code in ends if name == "florind" and code not in allowed]
    for pid, code in unasked:
        how = f"exit code {code}" if code > 0 else signal.Signals(-code).name
        print(f"FAILED: the node in process {pid} ended unasked, with {how}", file=sys.stderr)
    script_code = next(code for pid, _, code in ends if pid == script)
    sys.exit(script_code or bool(unasked))


if __name__ == "__main__":
    main()
