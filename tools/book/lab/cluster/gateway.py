"""A client of the JSON gateway that etcd and raftetcd both serve, with optional TLS and login."""

import http.client
import json
import ssl
from base64 import b64decode, b64encode
from contextlib import closing
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

Json = dict[str, Any]
NETWORK_ERRORS = (OSError, ValueError, http.client.HTTPException)


class Failed(Exception):
    """A call was rejected or got no response. A write may have been applied all the same."""


def encode(text: str) -> str:
    return b64encode(text.encode()).decode()


def decode(coded: str) -> str:
    return b64decode(coded).decode()


class _Link(http.client.HTTPConnection):
    """Uses TLS if it has a context, and adds the token to every request."""

    def __init__(self, url: str, timeout: float, tls: ssl.SSLContext | None, token: str) -> None:
        super().__init__(urlsplit(url).netloc, timeout=timeout)
        self._tls, self._token = tls, token

    def connect(self) -> None:
        super().connect()
        if self._tls:
            self.sock = self._tls.wrap_socket(self.sock, server_hostname=self.host)

    def putrequest(self, *arguments: Any, **options: Any) -> None:
        super().putrequest(*arguments, **options)
        if self._token:
            self.putheader("Authorization", self._token)


@dataclass
class Gateway:
    """One user's access to any member. Several threads may share it."""

    tls: ssl.SSLContext | None = None
    user: str = ""  # empty while authentication is off
    password: str = ""
    token: str = ""

    def connect(self, url: str, timeout: float) -> http.client.HTTPConnection:
        return _Link(url, timeout, self.tls, self.token)

    def call(self, url: str, path: str, request: Json, timeout: float = 5) -> Json:
        """Returns the response, or raises Failed. A member that joined by a snapshot does not know
        older tokens, so the call is repeated once with a new token."""
        try:
            return self.call_once(url, path, request, timeout)
        except Failed as failure:
            if not self.user or "invalid auth token" not in str(failure):
                raise
        self.log_in(url)
        return self.call_once(url, path, request, timeout)

    def log_in(self, url: str) -> None:
        credentials = {"name": self.user, "password": self.password}
        self.token = Gateway(self.tls).call(url, "auth/authenticate", credentials)["token"]

    def call_once(self, url: str, path: str, request: Json, timeout: float = 5) -> Json:
        with closing(self.connect(url, timeout)) as link:
            try:
                link.request("POST", f"/v3/{path}", json.dumps(request))
                response: Json = json.loads(link.getresponse().read())
            except NETWORK_ERRORS as error:
                raise Failed(f"{path} at {url}: {error}") from None
        if "header" not in response:
            raise Failed(f"{path} at {url}: {response.get('message', response)}")
        return response
