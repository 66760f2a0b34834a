"""A proxy that records the gRPC messages between kube-apiserver and the members.

It terminates TLS on both sides and forwards the HTTP/2 bytes unchanged. It only decodes a copy.
"""

import asyncio
import itertools
import threading
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from urllib.parse import unquote, urlsplit

from book.lab.kubernetes.messages import Message
from book.lab.kubernetes.store import Store

PREFACE_BYTES = 24  # what a client sends before its first frame
FRAME_HEADER_BYTES = 9
MESSAGE_HEADER_BYTES = 5  # a compression flag and the length


class Tap:
    """Decodes both directions of one HTTP/2 connection, and appends its messages to `log`."""

    def __init__(self, connection: int, log: list[Message]) -> None:
        from hpack import Decoder

        self._connection, self._log = connection, log
        self._methods: dict[int, str] = {}
        # These are indexed by direction: True is from the client.
        self._skip = {True: PREFACE_BYTES, False: 0}
        self._bytes = {True: bytearray(), False: bytearray()}
        self._header_block = {True: b"", False: b""}
        self._hpack = {True: Decoder(), False: Decoder()}
        self._bodies: dict[tuple[bool, int], bytearray] = defaultdict(bytearray)

    def feed(self, is_request: bool, data: bytes) -> None:
        from hyperframe.frame import ContinuationFrame, DataFrame, Frame, HeadersFrame

        skipped = min(self._skip[is_request], len(data))
        self._skip[is_request] -= skipped
        buffer = self._bytes[is_request]
        buffer += data[skipped:]
        while len(buffer) >= FRAME_HEADER_BYTES:
            frame, length = Frame.parse_frame_header(memoryview(buffer[:FRAME_HEADER_BYTES]))
            end = FRAME_HEADER_BYTES + length
            if len(buffer) < end:
                return
            frame.parse_body(memoryview(buffer[FRAME_HEADER_BYTES:end]))
            del buffer[:end]
            if isinstance(frame, DataFrame):
                self._on_data(is_request, frame.stream_id, frame.data)
            elif isinstance(frame, HeadersFrame | ContinuationFrame):
                self._header_block[is_request] += frame.data
                if "END_HEADERS" in frame.flags:
                    self._on_headers(is_request, frame.stream_id)

    def _on_headers(self, is_request: bool, stream: int) -> None:
        headers = dict(self._hpack[is_request].decode(self._header_block[is_request]))
        self._header_block[is_request] = b""
        if is_request:
            self._methods[stream] = headers[":path"].rpartition("/")[2]
        elif headers.get("grpc-status", "0") != "0":
            error = unquote(headers.get("grpc-message", "")) or f"status {headers['grpc-status']}"
            self._record(is_request, stream, b"", error)

    def _on_data(self, is_request: bool, stream: int, data: bytes) -> None:
        body = self._bodies[is_request, stream]
        body += data
        while len(body) >= (
            end := MESSAGE_HEADER_BYTES + int.from_bytes(body[1:MESSAGE_HEADER_BYTES], "big")
        ):
            self._record(is_request, stream, bytes(body[MESSAGE_HEADER_BYTES:end]))
            del body[:end]

    def _record(self, is_request: bool, stream: int, data: bytes, error: str = "") -> None:
        call = (self._connection, stream)
        self._log.append(Message(call, self._methods[stream], is_request, data, error))


class Proxy:
    """One port in front of each member. One thread serves all, so `log` has a single order."""

    def __init__(self, store: Store) -> None:
        self.log: list[Message] = []
        self.urls: list[str] = []
        self._members = store.urls
        self._numbers = itertools.count()
        self._as_server = store.server_identity.server_context()
        self._as_client = store.client_identity.client_context()
        for context in (self._as_server, self._as_client):
            context.set_alpn_protocols(["h2"])

    async def serve(self, listening: threading.Event, stop: threading.Event) -> None:
        servers = []
        for member in self._members:
            relay = partial(self._relay, urlsplit(member).port)
            servers.append(await asyncio.start_server(relay, "127.0.0.1", 0, ssl=self._as_server))
            self.urls.append(f"https://127.0.0.1:{servers[-1].sockets[0].getsockname()[1]}")
        listening.set()
        await asyncio.to_thread(stop.wait)
        for server in servers:
            server.close()

    async def _relay(
        self, port: int | None, from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter
    ) -> None:
        tap = Tap(next(self._numbers), self.log)

        async def copy(
            is_request: bool, source: asyncio.StreamReader, sink: asyncio.StreamWriter
        ) -> None:
            with suppress(OSError):
                while data := await source.read(1 << 16):
                    tap.feed(is_request, data)
                    sink.write(data)
                    await sink.drain()
            sink.close()

        with suppress(OSError, asyncio.CancelledError):
            from_member, to_member = await asyncio.open_connection(
                "127.0.0.1", port, ssl=self._as_client
            )
            await asyncio.gather(
                copy(True, from_client, to_member), copy(False, from_member, to_client)
            )
        to_client.close()


@contextmanager
def recording(store: Store) -> Iterator[Proxy]:
    proxy, listening, stop = Proxy(store), threading.Event(), threading.Event()
    thread = threading.Thread(target=asyncio.run, args=(proxy.serve(listening, stop),), daemon=True)
    thread.start()
    try:
        listening.wait()
        yield proxy
    finally:
        stop.set()
        thread.join()
