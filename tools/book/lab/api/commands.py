"""Runs the same etcdctl commands against etcd and raftetcd, and compares their output."""

import re
import shlex
import tempfile
from collections.abc import Iterator
from pathlib import Path

from book.cluster.members import Member
from book.lab.api.running import QUICK, ctl, planned, running

QUOTA = ("--quota-backend-bytes", "1000000")
LARGE = "x" * 100_000
TXN = 'mod("a") > "0"\nvalue("b") = "{}"\n\nput c yes\nget a\n\ndel b\nget c\n\n'
# The text after `<<` is the command's standard input.
SCRIPT = [
    "put a 1",
    "get a --user app:made-up",
    "put b 2 -w json",
    "put a 3 --prev-kv",
    "put a --ignore-value -w fields",
    "put b 0 --ignore-lease",
    "put missing --ignore-value",
    "put a 1 --lease 7b",
    "put '' 1",
    "put ä/€ << from standard input",
    "get a",
    "get missing -w json",
    "get a c",
    "get '' --prefix -w json",
    "get b --from-key --keys-only",
    "get a --rev 2 --print-value-only",
    "get a --rev 99",
    "get a z --limit 1 -w fields",
    "get a --hex",
    "get a --consistency s",
    *(
        f"get a z --sort-by {target} --order {order}"
        for target in ("KEY", "VERSION", "CREATE", "MODIFY", "VALUE")
        for order in ("ASCEND", "DESCEND")
    ),
    "txn << " + TXN.format("0"),
    "txn -w json << " + TXN.format("other"),
    "txn << \nput a 1\nput a 2\n\n\n",
    "del missing",
    "del c --prev-kv",
    "del a --prefix -w json",
    "lease timetolive 7b",
    "lease revoke 7b",
    "lease keep-alive --once 7b",
    "lease list",
    "member remove 7b",
    "member promote 7b",
    "compaction 4",
    "compaction 6 --physical",
    "compaction 5",
    "compaction 99",
    "get a --rev 3",
    "watch a --rev 3",
    "endpoint hashkv",
    "endpoint hashkv --rev 8 -w json",
    "endpoint health",
    "endpoint health --cluster",
    "endpoint status",
    "member list",
    "member list -w json",
    "defrag",
    "alarm list",
    "snapshot save FOLDER/backup",
    "put large << " + LARGE,
    "put a 1",
    "alarm list",
    "endpoint health",
    "del large",
    "compaction NEWEST --physical",
    "defrag",
    "alarm disarm",
    "put a 1",
    "lock name echo held",  # last, because its key contains a lease ID and alters the hash
]
# Masks the output that may differ: IDs, addresses, times, versions, sizes and Raft indexes.
MASKS = (
    (r'^\{"level".*\n', ""),  # etcdctl's own log
    (r'("(?:cluster_id|member_id|raft_term|ID)":|"(?:ClusterID|MemberID|RaftTerm)" : )\w+', r"\1N"),
    (r"memberID:\d+ +", "memberID:N "),
    (r"\b[0-9a-f]{14,16}\b", "ID"),
    (r"127\.0\.0\.1:\d+", "HOST"),
    (r"[\d.]+[µm]?s\b", "TIME"),
    (r"\b3\.\d+\.\d+", "VERSION"),
    (r"\b[\d.]+ [kM]?B\b(, \d+%)?", "SIZE"),
    (r"(true, false, )\d+, \d+, \d+", r"\1N, N, N"),
)


def masked(text: str) -> str:
    for pattern, replacement in MASKS:
        text = re.sub(pattern, replacement, text, flags=re.MULTILINE)
    return text


def _output(etcdctl: str, member: Member, line: str) -> str:
    command, _, typed = line.partition(" << ")
    if "NEWEST" in command:
        output = ctl(etcdctl, member, "get", "a", "-w", "json").output
        command = command.replace("NEWEST", re.findall(r'"revision":(\d+)', output)[0])
    folder = str(member.folder.parent)
    arguments = [word.replace("FOLDER", folder) for word in shlex.split(command)]
    done = ctl(etcdctl, member, *arguments, typed=typed)
    # The two programs reach the quota after different numbers of puts.
    for _ in range(100 if typed == LARGE else 0):
        done = ctl(etcdctl, member, *arguments, typed=typed) if done.ok else done
    return masked(f"{done.output.replace(folder, 'FOLDER')}exit {done.code}")


def differences(etcd: str, etcdctl: str, raftetcd: Path) -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="book-api-") as name:
        [etcd_member] = planned(etcd, Path(name, "etcd"), *QUICK, *QUOTA)
        [our_member] = planned(raftetcd, Path(name, "ours"), *QUICK, *QUOTA)
        with running([etcd_member, our_member]):
            for line in SCRIPT:
                outputs = [_output(etcdctl, member, line) for member in (etcd_member, our_member)]
                if line.startswith("compaction NEWEST"):
                    outputs = [re.sub(r"revision \d+", "revision N", each) for each in outputs]
                expected, found = outputs
                if expected != found:
                    yield f"etcdctl {line[:60]}: with etcd {expected!r}, with raftetcd {found!r}"
