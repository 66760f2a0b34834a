"""The local server: types, 404, no caching, and the reloading script only where it belongs."""

import gzip
import threading
import urllib.error
import urllib.request
from pathlib import Path

import pytest

from book.cluster import members, show
from book.common import ports
from book.common.refusal import Refusal
from book.serving import reading, server
from book.serving.live import LiveSite
from book.setup import install
from book.site import compressed


@pytest.fixture
def start(tmp_path):
    servers = []
    (tmp_path / "index.html").write_text("<body>hello</body>")
    (tmp_path / "404.html").write_text("<body>lost</body>")
    (tmp_path / "core.wasm").write_bytes(b"\0asm")
    (tmp_path / "a.mjs").write_text("1")
    (tmp_path / "sub").mkdir()
    (tmp_path / "sub" / "index.html").write_text("below")

    def run(live=None):
        one = server.listen(0, tmp_path, live)
        threading.Thread(target=one.serve_forever, daemon=True).start()
        servers.append(one)
        return f"http://127.0.0.1:{one.server_port}"

    yield run
    for one in servers:
        one.shutdown()
        one.server_close()


def get(address, **headers):
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    with urllib.request.urlopen(
        urllib.request.Request(address, headers=named), timeout=5
    ) as answer:
        return answer.status, dict(answer.headers), answer.read()


def test_pages_have_a_type_and_are_not_cached(start):
    status, headers, body = get(start() + "/")
    assert (status, body) == (200, b"<body>hello</body>")
    assert headers["Content-Type"] == "text/html; charset=utf-8"
    assert headers["Cache-Control"] == "no-cache"


@pytest.mark.parametrize(
    "path, kind", [("/core.wasm", "application/wasm"), ("/a.mjs", "text/javascript; charset=utf-8")]
)
def test_types_that_browsers_insist_on(start, path, kind):
    assert get(start() + path)[1]["Content-Type"] == kind


@pytest.mark.parametrize("path", ["/", "/core.wasm", "/a.mjs"])
def test_text_and_wasm_are_compressed_for_those_who_take_it(start, path):
    address = start() + path
    plain, small = get(address), get(address, Accept_Encoding="deflate, gzip;q=1.0, br")
    assert "Content-Encoding" not in plain[1] and small[1]["Content-Encoding"] == "gzip"
    assert gzip.decompress(small[2]) == plain[2]
    assert small[1]["Content-Length"] == str(len(small[2]))
    assert small[1]["ETag"] != plain[1]["ETag"] and small[1]["Vary"] == "Accept-Encoding"
    assert "Content-Encoding" not in get(address, Accept_Encoding="gzip;q=0, br")[1]


def test_an_archive_stays_as_it_is(start, tmp_path):
    archive = gzip.compress(b"headers" * 1000)
    (tmp_path / "sysroot.tar.gz").write_bytes(archive)
    _, headers, body = get(start() + "/sysroot.tar.gz", Accept_Encoding="gzip")
    assert "Content-Encoding" not in headers and body == archive
    assert headers["Content-Type"] == "application/gzip"


def test_what_a_browser_has_is_not_sent_again(start, tmp_path):
    address = start(LiveSite(tmp_path))
    for path, accepts in (("/", "gzip"), ("/core.wasm", "gzip"), ("/core.wasm", "")):
        tag = get(address + path, Accept_Encoding=accepts)[1]["ETag"]
        (tmp_path / "core.wasm").touch()  # a rebuild that changes nothing
        with pytest.raises(urllib.error.HTTPError) as error:
            get(address + path, Accept_Encoding=accepts, If_None_Match=f'"other", {tag}')
        assert error.value.code == 304 and error.value.read() == b""
        assert error.value.headers["ETag"] == tag
    (tmp_path / "core.wasm").write_bytes(b"\0asm, another")
    assert get(address + "/core.wasm", If_None_Match=tag)[0] == 200


def test_large_files_are_compressed_once(start, tmp_path, monkeypatch):
    monkeypatch.setattr(compressed, "CACHE_DIR", tmp_path / "kept")
    data = b"\0asm" * (compressed.LARGE // 4)
    (tmp_path / "llvm.wasm").write_bytes(data)
    address = start() + "/llvm.wasm"
    compressed.compress_large_files(tmp_path)
    assert len(list((tmp_path / "kept").glob("*.gz"))) == 1
    first = get(address, Accept_Encoding="gzip")
    assert gzip.decompress(first[2]) == data
    [kept] = (tmp_path / "kept").glob("*.gz")
    kept.write_bytes(b"as it was made")
    assert get(address, Accept_Encoding="gzip")[2] == b"as it was made"


def test_a_directory_is_its_index(start):
    assert get(start() + "/sub")[2] == b"below"


def test_an_unknown_page_is_the_books_own_404(start):
    with pytest.raises(urllib.error.HTTPError) as error:
        get(start() + "/nope")
    assert error.value.code == 404 and b"lost" in error.value.read()


def test_the_404_page_of_a_site_for_another_address_links_to_this_server(start, tmp_path):
    (tmp_path / "404.html").write_text('<base href="/raft/">')
    with pytest.raises(urllib.error.HTTPError) as error:
        get(start() + "/no/such/page")
    assert error.value.read() == b'<base href="/">'


def test_nothing_above_the_site_is_served(start):
    with pytest.raises(urllib.error.HTTPError) as error:
        get(start() + "/..%2f..%2fetc%2fpasswd")
    assert error.value.code == 404


def test_a_page_reloads_only_when_asked_for(start, tmp_path):
    assert b"EventSource" not in get(start() + "/")[2]
    assert b"EventSource" in get(start(LiveSite(tmp_path)) + "/")[2]


def test_a_taken_port_is_one_clear_line(start):
    port = int(start().rsplit(":", 1)[1])
    with pytest.raises(
        Refusal, match=f"port {port} is taken by another program — ./book read --port {port + 1}"
    ):
        server.listen(port)


def test_without_a_port_the_next_free_one_is_taken_and_said(start, capsys):
    taken = int(start().rsplit(":", 1)[1])
    with ports.open_at(None, taken, server.listen) as found:
        assert found.server_port > taken
    assert f"Port {taken} is taken by another program; {found.server_port} is free." in (
        capsys.readouterr().out
    )


def test_a_port_that_was_asked_for_is_refused_before_anything_is_set_up(start, monkeypatch):
    taken = int(start().rsplit(":", 1)[1])
    monkeypatch.setattr(install, "ensure", lambda _: pytest.fail("it sets something up"))
    with pytest.raises(Refusal, match=f"port {taken} is taken"):
        reading.read(True, taken)
    monkeypatch.setattr(members, "must_be_free", lambda _: None)
    with pytest.raises(Refusal, match=f"port {taken} can't be used"):
        show.run(3, Path("nowhere"), taken, members.PORT)


def test_a_port_that_is_none():
    with pytest.raises(Refusal, match="99999 is not a port"):
        server.listen(99999)
