"""A JSON client with a client certificate, for the members' gateway and for the API server."""

import http.client
import json
import ssl
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

Json = dict[str, Any]
NETWORK_ERRORS = (OSError, http.client.HTTPException)


@dataclass(frozen=True)
class Response:
    """`status` is 0 if no response arrived. A body that is not JSON becomes `message`."""

    status: int
    body: Json

    @property
    def ok(self) -> bool:
        return 200 <= self.status < 300

    def __str__(self) -> str:
        return f"{self.status or 'no response'}: {self.body.get('message', '')}".strip()


class Connection:
    """One keep-alive connection, for one thread. It reconnects for the request after an error."""

    def __init__(self, url: str, context: ssl.SSLContext, timeout: float = 60) -> None:
        self._link = http.client.HTTPSConnection(
            urlsplit(url).netloc, context=context, timeout=timeout
        )

    def close(self) -> None:
        self._link.close()

    def request(self, method: str, path: str, body: Json | str | None = None) -> Response:
        """A string is sent as YAML, and the body of a PATCH as a JSON merge patch."""
        if isinstance(body, str):
            kind, data = "application/yaml", body.encode()
        else:
            kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
            data = b"" if body is None else json.dumps(body).encode()
        try:
            self._link.request(method, path, data, {"Content-Type": kind})
            response = self._link.getresponse()
            text = response.read().decode(errors="replace")
        except NETWORK_ERRORS as error:
            self.close()
            return Response(0, {"message": str(error)})
        try:
            return Response(response.status, json.loads(text))
        except ValueError:
            return Response(response.status, {"message": text})

    def stream(self, path: str) -> Iterator[Json]:
        """Yields each line of the response until the response or the connection ends."""
        with closing(self):
            try:
                self._link.request("GET", path)
                yield from map(json.loads, self._link.getresponse())
            except (*NETWORK_ERRORS, ValueError):
                return
