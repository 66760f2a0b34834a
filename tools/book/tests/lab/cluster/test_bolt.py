"""The reader of bbolt files, on a file that the test lays out page by page."""

import struct

import pytest

from book.lab.cluster import bolt

PAGE = 256  # bytes


def page(flags, elements):
    """Each element is a function of its key's offset, and the bytes stored at that offset."""
    table, data = b"", b""
    for number, (element, content) in enumerate(elements):
        table += element(16 * (len(elements) - number) + len(data))
        data += content
    return struct.pack("<QHHI", 0, flags, len(elements), 0) + table + data


def leaf(rows):
    def element(key, value):
        return lambda at: struct.pack("<IIII", 0, at, len(key), len(value)), key + value

    return page(2, [element(*row) for row in rows.items()])


def branch(*children):
    return page(1, [(lambda at, n=n: struct.pack("<IIQ", at, 1, n), b"k") for n in children])


def meta(root, transaction):
    return bytes(16) + struct.pack("<IIII5Q", bolt.MAGIC, 2, PAGE, 0, root, 0, 0, 0, transaction)


def test_the_newer_root_leads_to_inline_and_branching_buckets():
    top = {
        b"auth": bytes(16) + leaf({b"on": b"\1"}),
        b"key": bytes(16) + leaf({}),
        b"users": struct.pack("<QQ", 4, 0),
    }
    pages = [meta(2, 8), meta(3, 9), leaf({}), leaf(top), branch(5, 6)]
    pages += [leaf({b"ann": b"1", b"bob": b""}), leaf({b"root": b"3"})]
    file = b"".join(each.ljust(PAGE, b"\0") for each in pages)
    assert bolt.buckets(file, ["auth", "users", "absent"]) == {
        "auth": {b"on": b"\1"},
        "users": {b"ann": b"1", b"bob": b"", b"root": b"3"},
    }


def test_another_kind_of_file_is_rejected():
    with pytest.raises(ValueError, match="not a bbolt file"):
        bolt.buckets(bytes(2 * PAGE), [])
