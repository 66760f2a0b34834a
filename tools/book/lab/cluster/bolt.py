"""Reads the buckets of a bbolt file, such as the one that `etcdctl snapshot save` writes.

The checks compare raftetcd's files with etcd's, so they must not use raftetcd's own reader.
"""

import struct
from collections.abc import Collection, Iterator

Buckets = dict[str, dict[bytes, bytes]]

MAGIC = 0xED0CDAED
PAGE_HEADER = struct.Struct("<QHHI")  # page ID, flags, number of elements, overflow pages
META = struct.Struct("<IIIIQQQQQ")  # magic, version, page size, flags, root, ..., transaction ID
BRANCH_ELEMENT = struct.Struct("<IIQ")  # offset of the key, key size, child page
LEAF_ELEMENT = struct.Struct("<IIII")  # flags, offset of the key, key size, value size
BUCKET_HEADER = struct.Struct("<QQ")  # root page, or 0 if the page follows inline; sequence
BRANCH = 0x01


def buckets(file: bytes, names: Collection[str]) -> Buckets:
    """Returns the rows of the top-level buckets with these names."""
    magic, _, page_size, *_ = META.unpack_from(file, PAGE_HEADER.size)
    if magic != MAGIC:
        raise ValueError("this is not a bbolt file")
    metas = [META.unpack_from(file, at + PAGE_HEADER.size) for at in (0, page_size)]
    root = max(metas, key=lambda meta: meta[-1])[4]

    def rows(data: bytes, start: int) -> Iterator[tuple[bytes, bytes]]:
        _, flags, count, _ = PAGE_HEADER.unpack_from(data, start)
        for number in range(count):
            at = start + PAGE_HEADER.size + number * LEAF_ELEMENT.size
            if flags & BRANCH:
                yield from rows(file, BRANCH_ELEMENT.unpack_from(data, at)[2] * page_size)
                continue
            _, offset, key_size, value_size = LEAF_ELEMENT.unpack_from(data, at)
            value = at + offset + key_size
            yield data[at + offset : value], data[value : value + value_size]

    found = {}
    for name, header in rows(file, root * page_size):
        if name.decode() in names:
            page, _ = BUCKET_HEADER.unpack_from(header)
            location = (file, page * page_size) if page else (header, BUCKET_HEADER.size)
            found[name.decode()] = dict(rows(*location))
    return found
