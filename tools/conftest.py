"""Prepares the environment of the programs that tests start: Python imports the same packages as
the tests, git ignores the repository of a hook or a rebase that runs pytest, and local requests
bypass a proxy."""

import os

import pytest

from book.common import local_http, process


def pytest_configure(config: pytest.Config) -> None:
    paths = [*map(str, config.getini("pythonpath")), os.environ.get("PYTHONPATH", "")]
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, paths))
    process.drop_git_repository(os.environ)
    local_http.bypass_proxy(os.environ)
