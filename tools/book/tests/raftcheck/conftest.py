"""Runs the program that the variable RAFTCHECK names, or else the one of `./book raftcheck`."""

import os
import subprocess
import sys

import pytest

from book.raftcheck import program


class Raftcheck:
    def __init__(self, path, folder):
        self.path, self.folder = str(path), folder
        self.environment = program.environment() | {
            "PYTHONPATH": str(program.SOURCE / "starters" / "python")
        }
        self.environment.pop("PYTHONUNBUFFERED", None)

    def start(self, *words, **options):
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        return subprocess.Popen(
            [self.path, *map(str, words)],
            cwd=self.folder,
            env=self.environment,
            encoding="utf-8",
            **pipes | options,
        )

    def __call__(self, *words):
        with self.start(*words) as running:
            try:
                stdout, stderr = running.communicate(timeout=600)
            finally:
                running.kill()
        return subprocess.CompletedProcess(words, running.returncode, stdout, stderr)

    def shell(self, command, folder="."):
        """Runs a command that raftcheck has printed."""
        return subprocess.run(
            command,
            shell=True,
            cwd=self.folder / folder,
            env=self.environment,
            capture_output=True,
            encoding="utf-8",
            timeout=600,
        )

    def store(self, accident, *options):
        return self("--until", "store", "--runs", 5, *options, "--", *self.node(accident))

    @staticmethod
    def node(accident):
        return [sys.executable, "-S", str(program.SOURCE / "tests" / "accidents.py"), accident]

    @staticmethod
    def raft(*variations):
        return [sys.executable, "-S", str(program.SOURCE / "tests" / "raft.py"), *variations]


@pytest.fixture(scope="session")
def built():
    return os.environ.get("RAFTCHECK") or program.build()


@pytest.fixture
def raftcheck(built, tmp_path):
    runner = Raftcheck(built, tmp_path)
    del runner.environment["RAFTCHECK_CLONE"]  # so printed commands name the program under test
    return runner
