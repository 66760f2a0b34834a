"""Requests to the book's own servers bypass a proxy, from Python and from child processes."""

import shutil
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

from book.cluster import members, show
from book.common import local_http, process


class Handler(BaseHTTPRequestHandler):
    """Plays both a member and a proxy: only a request to a proxy names the whole URL."""

    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"direct" if self.path.startswith("/") else b"proxied")

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def port(monkeypatch: pytest.MonkeyPatch) -> Iterator[int]:
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{server.server_port}")
        for name in ("no_proxy", "NO_PROXY"):
            monkeypatch.setenv(name, "mirror.example")
        yield server.server_port
        server.shutdown()


def run_python(code: str) -> str:
    """Uses a new process, because urllib reads the proxy's address only once."""
    return process.run([sys.executable, "-c", code], timeout=60).output.strip()


def test_a_request_to_a_member_is_direct(port: int) -> None:
    code = f"""
from book.cluster import members
member = members.Member("one", None, members.Address({port}).client, "", [])
print(members.request(member, "GET", "/status"))
"""
    assert run_python(code) == "direct"


@pytest.mark.skipif(not shutil.which("curl"), reason="curl is not installed")
@pytest.mark.parametrize("host", local_http.LOOPBACK)
def test_a_child_of_the_command_connects_directly(port: int, host: str) -> None:
    curl = ["curl", "--silent", f"http://{host}:{port}/"]
    assert process.run(curl, timeout=60).output == "proxied"
    code = f"""
import subprocess
from book import cli
cli._main = lambda: subprocess.run({curl!r})
cli.main()
"""
    assert run_python(code) == "direct"


@pytest.mark.skipif(not shutil.which("curl"), reason="curl is not installed")
def test_the_printed_curl_command_connects_directly(port: int, tmp_path: Path) -> None:
    cluster = members.of(Path("program"), [members.Address(port)], tmp_path)
    command = show._with_curl(cluster)[-1] + " --silent"
    assert process.run(["sh", "-c", command], timeout=60).output == "direct"


@pytest.mark.parametrize(
    ("given", "lower", "upper"),
    [
        ({}, "h", "h"),
        ({"NO_PROXY": "a"}, "a,h", "a,h"),
        ({"no_proxy": "h,a", "NO_PROXY": "b"}, "h,a", "b,h"),
        ({"no_proxy": "*"}, "*", "*"),
    ],
)
def test_the_users_own_exceptions_are_kept(given: dict[str, str], lower: str, upper: str) -> None:
    env = given | {"HTTPS_PROXY": "proxy"}
    local_http.bypass_proxy(env, ["h"])
    assert env == {"HTTPS_PROXY": "proxy", "no_proxy": lower, "NO_PROXY": upper}


def test_nothing_is_set_without_a_proxy() -> None:
    env = {"http_proxy": ""}
    local_http.bypass_proxy(env)
    assert env == {"http_proxy": ""}
