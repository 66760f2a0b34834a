"""Set-up: what is missing, what is said, what is run."""

import os
import signal
import subprocess
import sys
import time

import pytest

from book.cli import node, teachers
from book.common import polling, process
from book.common.refusal import Refusal
from book.lab.exploration import runs
from book.setup import apt, install, needs, npm
from book.teaching import paper


@pytest.fixture
def bare(monkeypatch):
    """A Debian with apt and nothing else."""
    monkeypatch.setattr(apt, "has_apt", lambda: True)
    monkeypatch.setattr(install, "_met_without_apt", lambda need: False)
    monkeypatch.setattr(apt, "installed", lambda packages: set())


def test_every_group_says_what_each_package_is_for():
    for group in needs.GROUPS.values():
        assert all(need.use and need.without for need in group)


def test_reading_needs_no_test_framework_and_an_exercise_no_ccache():
    def names(group):
        return {need.name for need in needs.GROUPS[group]}

    assert "libgtest-dev" not in names("read") and "chromium-headless-shell" not in names("read")
    assert "node" in names("read") and not any(need.needed for need in needs.GTEST_SOURCES)
    assert not {"llvm-19", "ccache"} & names("read")
    assert "node" in names("exercise") and "node" in names("picture") - names("stage")
    assert "ccache" not in names("exercise")
    peers = {"libraft-dev"}  # nothing is tested with it
    assert names("read") | names("exercise") | names("bench") - peers <= names("deep")
    assert names("test") | names("stages") <= names("deep")


def test_only_a_command_that_draws_or_judges_needs_node(monkeypatch):
    asked: list[str] = []
    monkeypatch.setattr(install, "ensure", asked.append)
    monkeypatch.setattr(paper, "write", lambda *_: None)
    monkeypatch.setattr(runs, "run", lambda *_: None)
    teachers.exam(None, None, 1, 6)
    node.explore("", "", 2, None, False)  # it draws the order that breaks a test
    assert asked == ["stage", "picture"]


def test_installed_packages_are_not_missing(monkeypatch, bare):
    monkeypatch.setattr(apt, "installed", lambda packages: {"unifdef", "chromium"})
    names = {need.name for need in install.missing("test")}
    assert not {"unifdef", "chromium-headless-shell", "cmake"} & names and "ninja-build" in names


def test_what_can_not_be_had_is_named_with_what_stops_working(capsys):
    optional = [need for need in needs.TEST if "chromium" in need.packages]
    install._report(optional)
    assert (
        "chromium-headless-shell (runs the browser tests) could not be installed: the check "
        "`pages` is skipped" in capsys.readouterr().err
    )


def test_a_reader_fetches_what_pages_need_and_no_more(monkeypatch, tmp_path):
    ran = []
    monkeypatch.setattr(npm, "ROOT", tmp_path)
    monkeypatch.setattr(install, "require_toolchain", lambda group: None)
    monkeypatch.setattr(npm, "LOGS", tmp_path / "state")
    monkeypatch.setattr(install, "missing", lambda group: [])
    monkeypatch.setattr(npm.shutil, "which", lambda name: "/usr/bin/" + name)
    monkeypatch.setattr(
        process, "run", lambda command, **_: ran.append(command) or process.Done(0, "", 0.1)
    )
    (tmp_path / "package-lock.json").write_text("{}")
    (tmp_path / "node_modules").mkdir()
    for group in ("read", "read", "test", "read", "stage"):
        install.ensure(group)
    assert ["--omit=dev" in command for command in ran] == [True, False]


def test_what_is_indispensable_ends_the_command():
    with pytest.raises(Refusal, match="can't continue without unifdef"):
        install._report(list(needs.UNIFDEF))


def test_one_package_that_fails_does_not_keep_the_others_away(monkeypatch, bare, tmp_path):
    monkeypatch.setattr(apt.os, "geteuid", lambda: 0)
    monkeypatch.setattr(apt, "LOGS", tmp_path)
    monkeypatch.setattr(apt, "_available", lambda need: need.name)
    tried = []

    def fake(root, arguments, log, step):
        tried.append(arguments[-1])
        return not (arguments[0] == "install" and "make" in arguments)

    monkeypatch.setattr(apt, "_apt", fake)
    apt.install(list(needs.COMPILE))
    assert {"ninja-build", "unifdef"} <= set(tried)


def test_a_package_the_lists_do_not_know_is_not_asked_for(monkeypatch):
    answer = process.Done(
        0,
        "chromium-headless-shell:\n  Installed: (none)\n  Candidate: (none)\n"
        "chromium:\n  Installed: (none)\n  Candidate: 1:19.1\n",
        0.1,
    )
    monkeypatch.setattr(process, "run", lambda *a, **k: answer)
    assert apt._available(needs.BROWSER[0]) == "chromium"


@pytest.mark.parametrize(
    "log, reason",
    [
        ("Get:1 x\nE: no space\nE: no space\n", ["E: no space"]),
        ("dpkg: error processing x\nbye\n", ["dpkg: error processing x"]),
        ("E: a\nE: b\nE: c\nE: d\n", ["E: b", "E: c", "E: d"]),
        ("sudo: no tty\n\n", ["sudo: no tty"]),
        ("", []),
    ],
)
def test_why_apt_failed_is_said_not_only_logged(tmp_path, log, reason):
    (tmp_path / "log").write_text(log)
    assert apt.reason(tmp_path / "log") == reason


HALF_DONE = """#!/bin/sh
case $0,$1 in
*dpkg,--configure) [ -e "$ROOM/stubborn" ] || rm -f "$ROOM/interrupted" ;;
*apt-get,*)
  case " $* " in *" install "*) ;; *) exit 0 ;; esac
  if [ -e "$ROOM/interrupted" ]; then
    echo "E: dpkg was interrupted, you must manually run 'dpkg --configure -a' to correct it. "
    exit 100
  fi
  touch "$ROOM/installed"
  ;;
*apt-cache,*) shift; for name; do printf '%s:\\n  Candidate: 1\\n' "$name"; done ;;
*dpkg-query,*) shift 3; [ ! -e "$ROOM/installed" ] || for name; do echo "$name ii"; done ;;
esac
"""


@pytest.fixture
def interrupted(monkeypatch, tmp_path):
    """A Debian on which somebody has pressed Ctrl-C in the middle of an installation."""
    for name in ("apt-get", "apt-cache", "dpkg", "dpkg-query"):
        (tmp_path / name).write_text(HALF_DONE)
        (tmp_path / name).chmod(0o755)
    (tmp_path / "interrupted").touch()
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("ROOM", str(tmp_path))
    monkeypatch.setattr(apt, "LOGS", tmp_path / "logs")
    monkeypatch.setattr(apt.os, "geteuid", lambda: 0)
    monkeypatch.setattr(install, "_met_without_apt", lambda need: False)
    return tmp_path


def test_an_interrupted_installation_is_finished_first(interrupted, capsys):
    install.ensure("stage")
    heard = capsys.readouterr()
    assert "✓ Installing" in heard.out and not heard.err
    assert "$ dpkg --configure -a\n" in (interrupted / "logs" / "apt.log").read_text()


def test_one_that_can_not_be_finished_is_said_last_and_once(interrupted, capsys):
    (interrupted / "stubborn").touch()
    with pytest.raises(
        Refusal, match=r"ninja-build .*: dpkg was interrupted, .*'dpkg --configure -a'"
    ):
        install.ensure("test")
    heard = capsys.readouterr()
    assert len(heard.err.splitlines()) == 1 and "that need them are skipped" in heard.err
    assert "dpkg was interrupted" not in heard.out


def test_the_cause_is_said_last_also_where_the_command_goes_on(capsys):
    optional = [need for need in needs.TEST if not need.needed]
    install._report(optional, "no space left")
    lines = capsys.readouterr().err.splitlines()
    assert lines[-1] == "book: the package manager reported: no space left" and len(lines) == 2


SUDO = """#!/bin/sh
echo "$*" >>"$ROOM/sudo.log"
[ ! -e "$ROOM/denied" ] || exit 1
while :; do
  case $1 in
  --preserve-env=http_proxy) kept=$http_proxy ;;
  -n | --preserve-env=*) ;;
  -*) exit 1 ;;
  *) break ;;
  esac
  shift
done
case $* in *apt-get*) echo "$kept" >>"$ROOM/proxies" ;; esac
exec "$@"
"""


@pytest.fixture
def cloud_user(monkeypatch, interrupted):
    """A user whose sudo runs commands without a password, but rejects `sudo -v`."""
    (interrupted / "interrupted").unlink()
    (interrupted / "sudo").write_text(SUDO)
    (interrupted / "sudo").chmod(0o755)
    monkeypatch.setattr(apt.os, "geteuid", lambda: 1000)
    monkeypatch.setenv("http_proxy", "the-proxy")
    return interrupted


def test_passwordless_sudo_installs_through_the_proxy(cloud_user):
    install.ensure("stage")
    assert not install.missing("stage")
    assert (cloud_user / "proxies").read_text() == "the-proxy\n" * 2


def test_without_sudo_the_remedy_names_only_packages_that_the_system_has(cloud_user, monkeypatch):
    (cloud_user / "denied").touch()
    (cloud_user / "apt-cache").write_text("#!/bin/sh\nprintf 'chromium:\\n  Candidate: 1\\n'\n")
    with pytest.raises(
        Refusal, match=r"sudo was denied — as root: .* ninja-build .* chromium"
    ) as error:
        install.ensure("test")
    assert "chromium-headless-shell" not in str(error.value)
    monkeypatch.setattr(apt.shutil, "which", lambda name: name != "sudo")
    with pytest.raises(Refusal, match="there is no sudo — as root: apt-get update"):
        install.ensure("stage")


def test_an_optional_package_neither_stops_nor_prompts_twice(cloud_user, monkeypatch, capsys):
    (cloud_user / "denied").touch()
    monkeypatch.setattr(install, "missing", lambda group: list(needs.GRAPHVIZ))
    for _ in range(2):
        install.ensure("text")
        assert "--no-install-recommends graphviz" in capsys.readouterr().err
    calls = (cloud_user / "sudo.log").read_text().splitlines()
    assert ["-n" in call.split() for call in calls] == [False, True]


def test_without_apt_the_dev_container_replaces_debians_package_names(monkeypatch, capsys):
    monkeypatch.setattr(apt, "has_apt", lambda: False)
    monkeypatch.setattr(install, "missing", lambda group: list(needs.WASM + needs.GRAPHVIZ))
    install.ensure("text")
    output = "".join(capsys.readouterr())
    assert "dev container" in output and "dot: " in output and "wasm32" not in output


SLOW_APT = """#!/bin/sh
finish() {
  touch "$LEFT.asked"
  until [ -e "$LEFT.go" ]; do sleep 0.02; done
  sleep 0.3
  echo whole >"$LEFT"
  exit 100
}
trap finish INT
echo begun >"$LEFT"
while :; do sleep 0.05; done
"""


def test_ctrl_c_asks_apt_to_stop_and_waits_for_it(tmp_path):
    program, left = tmp_path / "apt-get", tmp_path / "left"
    program.write_text(SLOW_APT)
    program.chmod(0o755)
    source = (
        "from pathlib import Path\nfrom book.common import terminal\nfrom book.setup import apt\n"
        "with terminal.Step('Installing') as step:\n"
        f"    apt._apt([], [], Path({str(left)!r} + '.log'), step)"
    )
    path = f"{tmp_path}:{os.environ['PATH']}"
    command = subprocess.Popen(
        [sys.executable, "-c", source],
        env=dict(os.environ, PATH=path, LEFT=str(left), PYTHONPATH=os.pathsep.join(sys.path)),
        stderr=subprocess.PIPE,
        stdout=subprocess.DEVNULL,
        text=True,
    )
    while not left.exists():
        time.sleep(0.02)
    command.send_signal(signal.SIGINT)
    polling.until(left.with_suffix(".asked").exists, "for the signal to reach apt-get", 60)
    command.send_signal(signal.SIGINT)  # a reader who is not patient
    left.with_suffix(".go").touch()
    _, said = command.communicate(timeout=60)
    assert left.read_text() == "whole\n"
    assert said.count("apt-get is still running; it will stop at the next safe point") == 1
