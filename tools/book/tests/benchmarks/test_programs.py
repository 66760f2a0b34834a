"""Which programs the benchmarks measure, and how a failure of the load generator ends a run."""

import pytest

from book.benchmarks import api, command, go_client
from book.common import process
from book.common.paths import SITE
from book.common.refusal import Refusal
from book.lab.cluster import older
from book.packing import packages


def script(path, text=""):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


def test_the_measured_program_is_configured_like_the_package_but_built_alone(monkeypatch):
    commands = []

    def run(command, **_):
        commands.append(command)
        return process.Done(0, "", 0)

    def build(where, targets=(), tell=None, has_deadline=True):
        assert not has_deadline  # a slow machine needs more than cmake.PATIENCE
        commands.append((where, list(targets)))
        return process.Done(0 if targets else 1, "", 0)  # `make` stops before it packs

    monkeypatch.setattr(process, "run", run)
    monkeypatch.setattr(packages.cmake, "build", build)
    program = packages.program("raftetcd")
    with pytest.raises(Refusal):
        packages.make(SITE)
    configured, built, package_configured, package_built = commands
    assert configured == package_configured
    assert (built, package_built) == ((program.parent, ["raftetcd"]), (program.parent, []))


def test_a_release_that_the_clone_lacks_gives_a_remedy(monkeypatch):
    monkeypatch.setattr(older, "last_stage_tree", lambda commit: None)
    with pytest.raises(Refusal, match="lacks commit c7098299 — run git fetch"):
        packages.released_program(older.THIRD, "raftetcd")


@pytest.mark.parametrize(
    ("name", "title"),
    [("raftetcd", "raftetcd other"), ("raftetcd-old", "raftetcd old"), ("a  b", "raftetcd a__b")],
)
def test_another_program_never_has_the_name_of_ours(tmp_path, name, title):
    assert go_client.other_title(str(script(tmp_path / name))) == title


def test_beside_is_checked_before_anything_is_built(tmp_path):
    (tmp_path / "text").touch()
    for wrong in ("", "c709", tmp_path, tmp_path / "text", tmp_path / "missing"):
        with pytest.raises(Refusal, match=r"neither a release nor .* fc0b7700, ba1bb8db$"):
            command.run("puts", save=False, beside=str(wrong))
    with pytest.raises(Refusal, match="use --beside with one of puts, stalls, restart$"):
        command.run("auth", save=False, beside="c7098299")


def test_the_load_generator_announces_its_start_and_returns_its_figures(tmp_path):
    load, calls = script(tmp_path / "load", """echo ready; echo '{"count": 3}'"""), []
    assert go_client.run(load, "put", on_ready=lambda: calls.append("ready")) == {"count": 3}
    assert calls == ["ready"]


def test_a_failed_request_of_etcds_client_fails_the_run(tmp_path):
    load = script(tmp_path / "load", "echo ready; echo 'load: etcdserver: no leader' >&2; exit 1")
    with pytest.raises(Refusal, match=r"^the load generator failed: etcdserver: no leader — .*$"):
        go_client.run(load, "put")


def test_a_failed_request_of_our_own_client_fails_the_run(tmp_path):
    def figures(failed):
        line = f"90 answered, {failed} failed, 45 a second, median 1.00 ms, p99 2.00 ms"
        return api._figures([script(tmp_path / "etcdload", f"echo '{line}'")], [])

    assert figures(0).rate == 45
    with pytest.raises(Refusal, match="10 failed"):
        figures(10)
