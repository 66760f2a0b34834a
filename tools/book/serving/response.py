"""Builds the server's response for a file: the body, gzipped if possible, and its ETag.

The ETag is a hash of the content, so a rebuild that changes nothing keeps the browser's cache."""

import re
from dataclasses import dataclass
from pathlib import Path

from book.site import compressed


@dataclass(frozen=True)
class Response:
    data: bytes
    tag: str
    encoding: str = ""


def response(path: Path, accepts: str, more: bytes = b"") -> Response:
    """Encodes a file according to the Accept-Encoding header `accepts`. `more` is inserted before a
    page's closing body tag."""
    data = path.read_bytes()
    if path.name == "404.html":  # its base is the published site's path, but we serve at the root
        data = re.sub(rb'<base href="[^"]*"', b'<base href="/"', data, count=1)
    large = not more and len(data) >= compressed.LARGE
    if more:
        data = data.replace(b"</body>", more + b"</body>", 1)
    tag = (
        compressed.large_file_tag(path, path.stat().st_mtime_ns)
        if large
        else compressed.content_tag(data)
    )
    if path.suffix.lower() not in compressed.TYPES or not takes_gzip(accepts):
        return Response(data, f'"{tag}"')
    small = compressed.compressed_once(data, tag) if large else compressed.compress(data)
    return Response(small, f'"{tag}-gzip"', "gzip")


def takes_gzip(accepts: str) -> bool:
    """Returns whether an Accept-Encoding header allows gzip."""
    for one in accepts.lower().split(","):
        name, *parameters = [part.strip() for part in one.split(";")]
        if name == "gzip":
            return not any(
                part.replace(" ", "") in ("q=0", "q=0.0", "q=0.00", "q=0.000")
                for part in parameters
            )
    return False
