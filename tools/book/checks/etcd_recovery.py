"""Runs the procedures of the page "Recovering etcd" on stock etcd, for the checks `etcd-stack` and
`etcd-recovery`."""

import re
import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken, combined
from book.common.refusal import Refusal
from book.lab.cluster import etcds
from book.lab.conformance import peers
from book.lab.remedies.etcd_operator import PAGE, Operator, blocks
from book.lab.remedies.etcd_scenarios import FORCE_BUG_SCENARIOS, SCENARIOS, Scenario
from book.lab.remedies.etcd_slips import SLIPS
from book.lab.remedies.services import Cluster, Layout

OLDER_VERSIONS = ("3.5", "3.6")
LAYOUTS = SCENARIOS | SLIPS
# An address outside the settings, a shell function, or a start of etcd.
FORBIDDEN = re.compile(r"://|\w\(\)|\betcd\s")


def check_older(_: Context) -> Outcome:
    try:
        releases = [etcds.release(version) for version in OLDER_VERSIONS]
        with_force_bug = etcds.release_with_force_bug()
    except peers.Absent as reason:
        return Outcome(skipped=f"no older etcd: {reason}")
    outcomes = [check(programs) for programs in releases]
    return combined([*outcomes, play_all(with_force_bug, blocks(), set(), FORCE_BUG_SCENARIOS)])


def check(programs: dict[str, str]) -> Outcome:
    """Runs all scenarios with the programs of one release."""
    page = blocks()
    for name, text in page.items():
        if name != "settings" and (found := FORBIDDEN.search(text)):
            return broken(f"{PAGE}: the block {name} must not contain {found[0]!r}")
    used: set[str] = set()
    outcome = play_all(programs, page, used, LAYOUTS)
    if outcome.ok and (unused := page.keys() - used):
        return broken(f"{PAGE}: no scenario runs the blocks {sorted(unused)}")
    return outcome


def play_all(
    programs: dict[str, str],
    page: dict[str, str],
    used: set[str],
    scenarios: dict[Scenario, tuple[Layout, ...]],
) -> Outcome:
    """Runs the scenarios in a temporary folder, each on a cluster with the given layouts."""
    with tempfile.TemporaryDirectory(prefix="book-recovery-") as name:
        folder = Path(name)
        folder.chmod(0o755)  # the services may run as another user, who also needs the copies
        for program, path in programs.items():
            shutil.copy(path, folder / program)
        with ThreadPoolExecutor(4) as pool:  # the scenarios mostly wait for etcd's timers
            run = partial(play, folder, page, used)
            return combined(pool.map(run, scenarios, scenarios.values()))


def play(
    programs: Path,
    page: dict[str, str],
    used: set[str],
    scenario: Scenario,
    layouts: tuple[Layout, ...],
) -> Outcome:
    """Runs one scenario, and adds the names of the blocks that it has run to `used`."""
    title = f"etcd {etcds.version_of(programs / 'etcd')}: {scenario.__name__}"
    with closing(Cluster(programs, programs / scenario.__name__, layouts)) as cluster:
        operator = Operator(cluster, page)
        try:
            cluster.begin()
            scenario(cluster, operator)
        except (Refusal, OSError) as problem:
            return broken(f"{PAGE}: {title}: {problem}")
    used.update(operator.used)
    return Outcome(1, 0, f"passed: {title}")
