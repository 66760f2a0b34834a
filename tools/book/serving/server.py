"""The HTTP server for the pages, on a local address.

Given a LiveSite, it also has routes below /__book/, through which open pages learn about edits and
request what is compiled on demand.
"""

from __future__ import annotations

import errno
import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import quote, unquote

from book.common.paths import SITE
from book.common.refusal import Refusal
from book.serving import tree
from book.serving.changes import MISSING, Changes
from book.serving.live import LiveSite
from book.serving.response import Response, response
from book.site import player
from book.wasm import products

CHANGES = "/__book/changes/"  # followed by a page's path: server-sent events with its version
TREE = "/__book/tree/"  # and a page's path: how far a tree of the reader's own is there
MAKE = "/__book/make/"  # followed by a product's name: builds it, and streams the progress
MANIFEST = "/_static/play/manifest.json"
SCRIPT = Path(__file__).with_name("served.js").read_text("utf-8")
TYPES = {
    ".html": "text/html; charset=utf-8",
    ".css": "text/css; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".mjs": "text/javascript; charset=utf-8",
    ".json": "application/json",
    ".svg": "image/svg+xml",
    ".wasm": "application/wasm",
    ".woff2": "font/woff2",
    ".txt": "text/plain; charset=utf-8",
    ".png": "image/png",
    ".ico": "image/x-icon",
    ".map": "application/json",
    ".inv": "application/octet-stream",
    ".gz": "application/gzip",
}
COMING = Path(__file__).with_name("coming.html")
NOTHING = Response(b"404: there is no such page\n", "")


class Handler(SimpleHTTPRequestHandler):
    directory: str
    protocol_version = "HTTP/1.1"
    extensions_map = TYPES | {"": "application/octet-stream"}

    def __init__(self, *args: Any, live: LiveSite | None = None, **kwargs: Any) -> None:
        self.live = live
        super().__init__(*args, **kwargs)

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def do_GET(self) -> None:
        try:
            if self.live and self.path.startswith(CHANGES):
                self._changes(self.live.changes, unquote(self.path.removeprefix(CHANGES)))
            elif self.live and self.path.partition("?")[0] == MANIFEST:
                manifest = player.manifest(self.live.folder, on_demand=self.live.maker.available)
                self._send(200, TYPES[".json"], Response(json.dumps(manifest).encode(), ""), True)
            elif self.live and self.path.startswith(TREE):
                words = tree.progress_text(self.path.rpartition("/")[2].removesuffix(".html"))
                self._send(200, TYPES[".txt"], Response(words.encode(), ""), body=True)
            else:
                self._file(body=True)
        except BrokenPipeError, ConnectionResetError:
            self.close_connection = True

    def do_HEAD(self) -> None:
        self._file(body=False)

    def do_POST(self) -> None:
        """Builds a product. Browsers do not let the pages of other sites set the X-Book header."""
        self.close_connection = True
        name = unquote(self.path.removeprefix(MAKE))
        allowed = self.path.startswith(MAKE) and self.headers.get("X-Book") == "make"
        if not self.live or not allowed or not products.known(name):
            self._send(404, TYPES[".txt"], NOTHING, body=True)
            return
        self._begin_stream("application/x-ndjson")
        for event in self.live.maker.request(name):
            self.wfile.write(json.dumps(event).encode() + b"\n")

    def _file(self, body: bool) -> None:
        path = Path(self.translate_path(self.path))
        if self.path.split("?")[0].split("#")[0].endswith("/"):
            path = path / "index.html"
        elif path.is_dir():
            self.send_response(301)
            self.send_header("Location", self.path.split("?")[0] + "/")
            self.send_header("Content-Length", "0")
            self.end_headers()
            return
        status = 200
        page = path.relative_to(self.directory).as_posix()
        # The versions are read before the file, so that no change between the two is missed.
        reloads, reloads_if_missing = self._script(page), self._script(MISSING)
        is_coming = path.suffix in (".html", "") and self.live and self.live.is_being_built(page)
        if not path.is_file():
            reloads = reloads_if_missing
            status, path = (503, COMING) if is_coming else (404, Path(self.directory, "404.html"))
        if not path.is_file():
            self._send(404, "text/plain; charset=utf-8", NOTHING, body)
            return
        kind = self.extensions_map.get(path.suffix.lower(), "application/octet-stream")
        accepted = self.headers.get("Accept-Encoding", "")
        file = response(path, accepted, reloads if path.suffix == ".html" else b"")
        known = [tag.strip() for tag in self.headers.get("If-None-Match", "").split(",")]
        if status == 200 and file.tag in known:
            status, body = 304, False
        self._send(status, kind, file, body)

    def _send(self, status: int, kind: str, file: Response, body: bool) -> None:
        self.send_response(status)
        if status != 304:
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(file.data)))
        if file.encoding and status != 304:
            self.send_header("Content-Encoding", file.encoding)
        if file.tag:
            self.send_header("ETag", file.tag)
            self.send_header("Vary", "Accept-Encoding")
        self.send_header("Cache-Control", "no-cache")
        self.end_headers()
        if body:
            self.wfile.write(file.data)

    def _begin_stream(self, kind: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", kind)
        self.send_header("Cache-Control", "no-cache")
        self.send_header("X-Content-Type-Options", "nosniff")  # or browsers buffer the first lines
        self.send_header("Connection", "close")
        self.end_headers()
        self.close_connection = True

    def _changes(self, changes: Changes, page: str) -> None:
        """Sends the page's version now, whenever it changes, and every five seconds, which reveals
        a closed connection."""
        self._begin_stream("text/event-stream")
        with changes.watching(page):
            while not changes.closed:
                sent = changes.version(page)
                self.wfile.write(f"data: {sent}\n\n".encode())
                changes.wait(page, sent, 5)

    def _script(self, page: str) -> bytes:
        """Returns the script that reloads the page when its version changes."""
        if not self.live:
            return b""
        version = self.live.changes.version(page)
        attributes = f'data-changes="{CHANGES}{quote(page)}" data-version="{version}"'
        return f"<script {attributes}>{SCRIPT}</script>".encode()


class Server(ThreadingHTTPServer):
    daemon_threads = True

    def handle_error(self, request: Any, client_address: Any) -> None:
        pass  # a browser that closed its connection is no news


def listen(port: int, directory: Path = SITE, live: LiveSite | None = None) -> Server:
    """A server on this machine's own address; port 0 picks a free one."""
    try:
        return Server(("127.0.0.1", port), partial(Handler, directory=str(directory), live=live))
    except OSError as error:
        if error.errno == errno.EADDRINUSE:
            raise Refusal(
                f"port {port} is taken by another program", f"./book read --port {port + 1}"
            ) from None
        raise Refusal(
            f"port {port} can't be used: {error.strerror}", "choose another port with --port"
        ) from None
    except OverflowError:
        raise Refusal(f"{port} is not a port", "use a number from 1 to 65535") from None


@contextmanager
def serving(directory: Path) -> Iterator[str]:
    """The address of a server that runs beside what happens meanwhile."""
    server = listen(0, directory)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield f"http://127.0.0.1:{server.server_port}"
    finally:
        server.shutdown()
        server.server_close()
