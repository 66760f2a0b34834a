"""A gRPC client of one member, which keeps its connection and its users' tokens."""

import re
from dataclasses import dataclass
from urllib.parse import urlsplit

from book.lab.differential import protocol
from book.lab.differential.protocol import Request
from book.lab.kubernetes.messages import Fields

TIMEOUT = 30.0  # seconds
STREAMS = ("LeaseKeepAlive", "Snapshot")
OPTIONS = (
    ("grpc.enable_http_proxy", 0),
    ("grpc.enable_retries", 0),
    ("grpc.max_receive_message_length", -1),
    ("grpc.max_metadata_size", 1 << 20),
    ("grpc.use_local_subchannel_pool", 1),
)
NO_RESPONSE = re.compile(
    r"^(UNAVAILABLE|DEADLINE_EXCEEDED|CANCELLED)|timed out|context \w+|dropped"
)
STALE_TOKEN = re.compile(r"invalid auth token|revision (of auth store|in header) is old")


@dataclass(frozen=True)
class Reply:
    messages: tuple[bytes, ...] = ()
    error: str = ""  # the name of the gRPC status code, and the message

    @property
    def fields(self) -> Fields:
        return Fields(self.messages[0] if self.messages else b"")

    @property
    def is_unanswered(self) -> bool:
        """Whether the call failed for a reason that may depend on timing."""
        return bool(NO_RESPONSE.search(self.error))


class Client:
    def __init__(self, url: str, passwords: dict[str, str]) -> None:
        """Connects to `url`. The caller keeps `passwords`, which is indexed by user, up to date."""
        import grpc

        self._channel = grpc.insecure_channel(urlsplit(url).netloc, OPTIONS)
        self._passwords = passwords
        self.tokens: dict[str, str] = {}  # by user; empty if the login was rejected

    def close(self) -> None:
        self._channel.close()

    def call(self, user: str, method: str, request: Request, timeout: float = TIMEOUT) -> Reply:
        """Logs in if necessary. A user whose login is rejected sends the call without a token."""
        for _ in range(2):
            if user and user not in self.tokens:
                credentials = {"name": user, "password": self._passwords.get(user, "")}
                login = self._send("Authenticate", credentials, "", TIMEOUT)
                if login.is_unanswered:
                    return login
                self.tokens[user] = login.fields.text(2)
            reply = self._send(method, request, self.tokens.get(user, ""), timeout)
            if not STALE_TOKEN.search(reply.error):
                break
            self.tokens.pop(user, None)
        return reply

    def _send(self, method: str, request: Request, token: str, timeout: float) -> Reply:
        import grpc

        path, data = protocol.PATHS[method], protocol.encode(method, request)
        metadata = [("token", token)] if token else []
        try:
            if method in STREAMS:
                return Reply(tuple(self._channel.unary_stream(path)(data, timeout, metadata)))
            return Reply((self._channel.unary_unary(path)(data, timeout, metadata),))
        except grpc.RpcError as error:
            return Reply(error=f"{error.code().name}: {error.details()}")
