"""`./book cluster`: runs a cluster, and serves a page that shows its leader and messages and has
buttons to kill and restart members."""

import json
import os
import shutil
import threading
import time
from contextlib import suppress
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from book.cluster import members
from book.cluster.watching import Watch
from book.common import local_http, ports, terminal
from book.common.paths import ROOT, shown
from book.common.refusal import Refusal
from book.scenes import colours, drawing
from book.setup import install

PAGE = ROOT / "tools" / "site" / "cluster"
FILES = {  # the files that are served, by URL path
    "/": PAGE / "index.html",
    "/cluster.js": PAGE / "cluster.js",
    "/cluster.css": PAGE / "cluster.css",
    "/picture.css": ROOT / "tools" / "site" / "static" / "picture.css",
}
PORT = 8008
# The page's imports.
FOLDERS = {"/play/js": PAGE.parent / "play" / "js", "/drawing": drawing.SCRIPTS}
TYPES = {
    ".html": "text/html; charset=utf-8",
    ".css": "text/css",
    ".js": "text/javascript",
    ".json": "application/json",
    ".txt": "text/plain",
}


def run(
    nodes: int,
    folder: Path,
    port: int | None,
    first: int,
    use_etcd: bool = False,
    optimised: bool = False,
) -> None:
    """Runs the cluster until Ctrl-C. Its data is kept for the next run."""
    client_ports = members.default_ports(nodes, first)
    members.must_be_free(client_ports)
    watch = Watch([], use_etcd)
    server = ports.open_at(port, PORT, partial(listen, watch))
    install.ensure("cluster-etcd" if use_etcd else "cluster")
    program = build("raftetcd" if use_etcd else "raftkv", optimised)
    cluster = members.of(program, [*map(members.Address, client_ports)], folder.resolve())
    watch.members = cluster
    try:
        with terminal.Step(f"Starting {nodes} members"):
            members.begin(cluster)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        examples = _with_etcdctl(cluster) if use_etcd else _with_curl(cluster)
        _print_instructions(cluster, server.server_port, examples)
        while True:
            time.sleep(3600)
    except KeyboardInterrupt:
        terminal.line()
    finally:
        members.end(cluster)
    terminal.line(f"All members have stopped. Their data is in {shown(folder)}.")


def build(name: str, optimised: bool) -> Path:
    with terminal.Step(f"Building {name}") as step:
        if optimised:
            return members.program(name, step.at)
        program = members.unoptimised_program(name, step.at)
    terminal.line(f"This {name} is built without optimisation. For measuring, add --optimised.")
    return program


def _install_hint(command: str, package: str) -> list[str]:
    return [] if shutil.which(command) else [f"sudo apt-get install {package}"]


def _with_curl(cluster: list[members.Member], can_commit: bool = True) -> list[str]:
    one, other = cluster[0].client, cluster[-1].client
    curl = "curl --noproxy 127.0.0.1" if local_http.has_proxy(os.environ) else "curl"
    keys = [f"{curl} -X PUT -d blue {one}/kv/color", f"{curl} {other}/kv/color"]
    return [*_install_hint("curl", "curl"), *(keys if can_commit else []), f"{curl} {one}/status"]


def _with_etcdctl(cluster: list[members.Member]) -> list[str]:
    return [
        *_install_hint("etcdctl", "etcd-client"),
        f"export ETCDCTL_ENDPOINTS={','.join(member.client for member in cluster)}",
        "etcdctl put colour blue",
        "etcdctl put colour red",
        "etcdctl get colour --rev 2",
        "etcdctl endpoint status --write-out table",
        "etcdctl endpoint hashkv",
        "etcdctl lease grant 30",
        "etcdctl watch colour --rev 1",
    ]


def announce_page(port: int) -> None:
    terminal.line()
    terminal.line(f"Watch the cluster at http://127.0.0.1:{port}/   (press Ctrl-C to stop)", "bold")
    terminal.line()


def print_curl_instructions(cluster: list[members.Member], port: int, can_commit: bool) -> None:
    _print_instructions(cluster, port, _with_curl(cluster, can_commit))


def _print_instructions(cluster: list[members.Member], port: int, lines: list[str]) -> None:
    announce_page(port)
    for text in lines:
        terminal.line(f"  {text}")
    terminal.line()
    for member in cluster:
        assert member.child is not None
        terminal.line(f"  {member.name} is process {member.child.pid}, at {member.client}")


def listen(watch: Watch, port: int) -> ThreadingHTTPServer:
    handler = partial(_Handler, watch)
    try:
        return ThreadingHTTPServer(("127.0.0.1", port), handler)
    except OSError as error:
        raise Refusal(
            f"port {port} can't be used: {error.strerror}", "choose another port with --port"
        ) from None
    except OverflowError:
        raise Refusal(f"{port} is not a port", "use a number from 1 to 65535") from None


class _Handler(BaseHTTPRequestHandler):
    def __init__(self, watch: Watch, *args: object) -> None:
        self.watch = watch
        super().__init__(*args)  # type: ignore[arg-type]

    def log_message(self, format: str, *args: object) -> None:
        pass

    def do_GET(self) -> None:
        if self.path == "/state":
            with self.watch.lock:
                body = json.dumps(self.watch.current_state()).encode()
            self._respond(200, TYPES[".json"], body)
            return
        if self.path == "/colours.css":
            self._respond(200, TYPES[".css"], colours.standalone(":root").encode())
            return
        file = FILES.get(self.path)
        folder, _, name = self.path.rpartition("/")
        if folder in FOLDERS and name.endswith(".js"):
            file = FOLDERS[folder] / name
        if file and file.is_file():
            self._respond(200, TYPES[file.suffix], file.read_bytes())
        else:
            self._respond(404, TYPES[".txt"], b"there is no such page\n")

    def do_POST(self) -> None:
        """Handles /ACTION/NAME,NAME… The required header X-Cluster prevents cross-site requests,
        because a browser does not let another site set it."""
        action, _, names = self.path.lstrip("/").partition("/")
        found = [member for member in self.watch.members if member.name in names.split(",")]
        if action not in self.watch.actions or not found or "X-Cluster" not in self.headers:
            self._respond(404, TYPES[".txt"], b"there is no such member\n")
            return
        with self.watch.lock:
            for member in found:
                self.watch.act(action, member)
        self._respond(204, TYPES[".txt"], b"")

    def _respond(self, status: int, kind: str, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Cache-Control", "no-cache")
        with suppress(ConnectionError):  # the page was closed or reloaded
            self.end_headers()
            self.wfile.write(body)
