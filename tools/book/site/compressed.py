"""Compresses and caches the site's large files, such as the 75 MB in-page compiler."""

import functools
import gzip
from pathlib import Path

from book.common.paths import BUILD
from weave.digests import digest
from weave.locks import exclusive

# The compressible file types.
TYPES = {".html", ".css", ".js", ".mjs", ".svg", ".json", ".wasm", ".txt"}
LARGE = 1_000_000  # bytes; larger files are compressed once and cached
CACHE_DIR = BUILD / "compressed"


def content_tag(data: bytes) -> str:
    """Returns the hash that serves as a file's ETag."""
    return digest(data)[:20]


@functools.lru_cache(maxsize=16)
def large_file_tag(path: Path, changed: int) -> str:
    """Like `content_tag`, but cached by path and mtime, so that a large file is read once."""
    return content_tag(path.read_bytes())


def compress(data: bytes) -> bytes:
    return gzip.compress(data, 6, mtime=0)


def compressed_once(data: bytes, tag: str) -> bytes:
    """Returns a large file's compressed content, from the cache after the first call."""
    cached = CACHE_DIR / f"{tag}.gz"
    with exclusive(cached.with_suffix(".lock")):
        if not cached.exists():
            temporary = cached.with_suffix(".tmp")
            temporary.write_bytes(compress(data))
            temporary.replace(cached)
    return cached.read_bytes()


def compress_large_files(site: Path) -> None:
    """Fills the cache for a whole site, so that no request has to wait for compression."""
    for path in site.rglob("*"):
        if path.suffix in TYPES and path.stat().st_size >= LARGE:
            compressed_once(path.read_bytes(), large_file_tag(path, path.stat().st_mtime_ns))
