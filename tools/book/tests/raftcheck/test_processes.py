"""No node outlives raftcheck, even if it hangs behind a wrapper script."""

import signal
import time
from pathlib import Path

import pytest

WRAPPER = ["sh", "-c", '"$@"; true', "wrapper"]  # `true` prevents the shell from using exec


@pytest.fixture
def noted(raftcheck, tmp_path):
    """Returns the IDs of the nodes that have started (PIDS), are HANGING or have FINISHED."""
    for name in ("PIDS", "HANGING", "FINISHED"):
        (tmp_path / name).touch()
        raftcheck.environment[name] = str(tmp_path / name)
    return lambda name: (tmp_path / name).read_text().split()


def is_running(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGKILL])
def test_a_signal_ends_the_nodes(raftcheck, noted, ending):
    node = [*WRAPPER, *raftcheck.node("hang")]
    with raftcheck.start("--until", "store", "--timeout", 600, "--", *node) as running:
        wait_until(lambda: noted("HANGING"))
        assert any(map(is_running, noted("HANGING")))
        running.send_signal(ending)
        assert running.communicate(timeout=60) == ("", "")
    assert running.returncode == -ending
    wait_until(lambda: not any(map(is_running, noted("PIDS"))))


@pytest.mark.parametrize("accident, status", [("ignores-end", 0), ("endless-errors", 2)])
def test_a_node_that_does_not_exit_is_killed(raftcheck, noted, accident, status):
    done = raftcheck("--until", "store", "--runs", 3, "--", *WRAPPER, *raftcheck.node(accident))
    assert done.returncode == status
    assert noted("PIDS") and not any(map(is_running, noted("PIDS")))


def test_a_wrapper_can_clean_up_because_nodes_exit_by_themselves(raftcheck, noted):
    assert raftcheck.store("no-reset").returncode == 0
    assert sorted(noted("FINISHED")) == sorted(noted("PIDS"))


def test_reset_saves_starts(raftcheck, noted):
    def starts(accident, runs):
        before = len(noted("PIDS"))
        assert raftcheck.store(accident, "--jobs", 1, "--runs", runs).returncode == 0
        return len(noted("PIDS")) - before

    assert starts("none", 6) == starts("none", 1)
    assert starts("no-reset", 6) == starts("no-reset", 1) + 5
