"""Checks that send generated requests to a cluster of etcd and raftetcd."""

from book.checks import code
from book.checks.outcome import Context, Outcome
from book.common.refusal import Refusal
from book.lab.cluster import etcds
from book.lab.conformance import peers
from book.lab.differential import runs

SHORT, LONG = 1_200, 20_000  # requests


def check(version: str, requests: int, context: Context) -> Outcome:
    """Sends more than SHORT requests only with --only."""
    requests = requests if context.named else SHORT
    try:
        etcd, _etcdctl = etcds.programs_for_version(version)
    except peers.Absent as reason:
        return Outcome(skipped=f"no etcd {version}: {reason}")
    programs = runs.programs_for(code.program("raftetcd"), etcd, version)
    try:
        return Outcome(1, 0, str(runs.run(programs, 1, requests, lambda *progress: None)))
    except Refusal as refusal:
        return Outcome(0, 1, str(refusal))
