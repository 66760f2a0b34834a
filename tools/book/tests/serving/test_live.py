"""The served site: edits, background builds, and products that pages request."""

import json
import re
import threading
import urllib.error
import urllib.request
from contextlib import contextmanager
from types import SimpleNamespace
from typing import Any

import pytest

from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.serving import browsers, live, reading, server
from book.serving.maker import INSTALLING, Maker, in_subprocess
from book.serving.preview_worker import affected
from book.site import build
from book.site.build import Level

PAGE, API = "chapters/log.html", "docs/reference/api/raft-log.html"


def write(folder, name, text):
    (folder / name).parent.mkdir(parents=True, exist_ok=True)
    (folder / name).write_text(f"<body>{text}</body>")


class FakePreview:
    def __init__(self, out):
        self.out = out

    def render(self, changed, open_pages):
        write(self.out, PAGE, "previewed")
        return ["chapters/log"]


@pytest.fixture
def site(monkeypatch, tmp_path):
    """A served site after its text-only build. `site.on_build` stands in for Sphinx."""
    one: Any = live.LiveSite(tmp_path / "served")
    one.built, one.marked = tmp_path / "site", []
    for name in (PAGE, "index.html", "_static/book.css"):
        write(one.built, name, "first")
        write(one.folder, name, "first")
    one._preview = FakePreview(tmp_path / "preview")
    one.on_build, one.opened = lambda: None, True
    monkeypatch.setattr(live, "SITE", one.built)
    monkeypatch.setattr(build, "up_to_date", lambda _: False)
    monkeypatch.setattr(build, "build_site", lambda *_, **__: one.on_build())
    monkeypatch.setattr(build, "mark_outdated", one.marked.extend)
    monkeypatch.setattr(one, "_replace_preview", lambda: None)
    listening = server.listen(0, one.folder, one)
    threading.Thread(target=listening.serve_forever, args=(0.01,), daemon=True).start()
    one.address = f"http://127.0.0.1:{listening.server_port}"
    yield one
    one.changes.close()
    listening.shutdown()
    listening.server_close()


def get(site, page):
    try:
        with urllib.request.urlopen(f"{site.address}/{page}", timeout=5) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def version(site, page):
    return re.search(r'data-version="(\d+)"', get(site, page)[1])[1]


def edit(site):
    site.show_edit([str(ROOT / "chapters" / "log.rst")])


def test_an_api_page_is_announced_until_the_background_build_has_written_it(site):
    status, text = get(site, API)
    assert status == 503 and "being built" in text
    assert get(site, "chapters/misspelt.html")[0] == 404
    site.on_build = lambda: write(site.built, API, "the reference")
    site.rebuild()
    assert "the reference" in get(site, API)[1] and will_reload(site, text)
    assert get(site, "docs/reference/api/misspelt.html")[0] == 404


@pytest.fixture
def unopened(site, monkeypatch, tmp_path):
    """The same site before its first start. `site.level` stands in for the stamp."""

    @contextmanager
    def entry_pages():
        site.entry_builds += 1
        for page in build.ENTRY_PAGES:
            write(tmp_path / "entry", f"{page}.html", "entry")
        yield tmp_path / "entry"

    for name in (PAGE, "index.html"):
        (site.folder / name).unlink()
    site.opened, site.level, site.entry_builds = False, Level.NOTHING, 0
    monkeypatch.setattr(build, "entry_pages", entry_pages)
    monkeypatch.setattr(build, "stamp", lambda: build.Stamp(site.level))
    monkeypatch.setattr(build, "up_to_date", lambda level: site.level >= level)
    for name in ("place_player", "_start_preview", "_watch"):
        monkeypatch.setattr(site, name, lambda *_: None)
    return site


def will_reload(site, html):
    """Returns whether a browser that shows this HTML reloads it now."""
    path, shown = re.search(r'data-changes="([^"]+)" data-version="(\d+)"', html).groups()
    with urllib.request.urlopen(site.address + path, timeout=5) as stream:
        return stream.readline().decode() != f"data: {shown}\n"


def test_a_browser_that_arrives_before_the_entry_pages_gets_a_notice_that_reloads(unopened):
    status, notice = get(unopened, "")
    assert status == 503 and not will_reload(unopened, notice)
    unopened.open()
    assert will_reload(unopened, notice) and "<body>entry" in get(unopened, "")[1]


@pytest.mark.parametrize(
    "address, then", [(PAGE, 200), ("chapters/misspelt.html", 404), ("misspelt", 404), (API, 503)]
)
def test_the_chapters_reload_a_notice_but_no_entry_page(unopened, address, then):
    unopened.open()
    front, (status, notice) = get(unopened, "")[1], get(unopened, address)
    assert status == 503 and "being built" in notice
    unopened.build_text()
    assert will_reload(unopened, notice) and get(unopened, address)[0] == then
    assert not will_reload(unopened, front) and "<body>first" in get(unopened, "")[1]


def test_a_notice_leads_to_the_anchor_of_its_address(unopened):
    browser = browsers.environment()
    if not browser["BOOK_CHROMIUM"] or not (ROOT / "node_modules/playwright-core").exists():
        pytest.skip("Chromium or its driver is not installed")
    write(unopened.built, PAGE, '<p style="height: 300vh">top</p><p id="end">end</p>')
    script = ROOT / "tools/site/pages_test/notice.mjs"
    command = ["node", script, f"{unopened.address}/{PAGE}?q=log#end"]
    done = process.run(command, env=browser, on_line=lambda _: unopened.build_text())
    assert done.ok and "This page is being built" in done.output, done.output


@pytest.mark.parametrize("level", [Level.TEXT, Level.PAGES])
def test_a_second_start_serves_the_last_build_and_builds_nothing_first(unopened, level):
    unopened.level, unopened.on_build = level, lambda: pytest.fail("it builds")
    unopened.open()
    assert unopened.opened and unopened.entry_builds == 0 and get(unopened, PAGE)[0] == 200


def test_a_start_after_an_interrupted_build_keeps_what_was_served(unopened):
    unopened.open()
    write(unopened.folder, PAGE, "from the last run")
    unopened.open()
    assert unopened.entry_builds == 1 and "from the last run" in get(unopened, PAGE)[1]


def test_the_entry_pages_outlast_a_failed_build_and_a_saved_file_retries_it(unopened, monkeypatch):
    events, saved = [], {"log.rst": 1}

    def build_or_fail():
        events.append("build")
        if saved["log.rst"] == 1:
            raise Refusal("the pages were not built")

    def save(_seconds):
        events.append(get(unopened, "")[0])
        saved["log.rst"] = 2

    monkeypatch.setattr(live, "snapshot", saved.copy)
    monkeypatch.setattr(live, "time", SimpleNamespace(sleep=save))
    unopened.on_build = build_or_fail
    unopened.open()
    unopened.build_text()
    assert events == ["build", 200, "build"] and get(unopened, PAGE)[0] == 200


def test_a_late_download_of_the_source_reloads_no_page(site):
    site.rebuild()
    before = version(site, PAGE)
    site.on_build = lambda: write(site.built, PAGE, "with listings")
    site.rebuild()
    assert "with listings" in get(site, PAGE)[1] and version(site, PAGE) == before


def test_a_file_that_changed_between_two_starts_reloads_its_page(site):
    site.complete, before = True, version(site, PAGE)
    site.on_build = lambda: write(site.built, PAGE, "edited")
    site.rebuild()
    assert version(site, PAGE) != before


def test_the_first_background_build_does_not_reload_a_chapter(site):
    before = version(site, PAGE)
    site.on_build = lambda: write(site.built, PAGE, "with links")
    site.rebuild()
    assert "with links" in get(site, PAGE)[1] and version(site, PAGE) == before


def test_an_edit_reloads_only_its_own_page(site):
    front = version(site, "")
    with urllib.request.urlopen(site.address + server.CHANGES + PAGE, timeout=5) as stream:
        assert stream.readline().decode() == f"data: {version(site, PAGE)}\n"
        before = version(site, PAGE)
        assert site.changes.open_pages() == [PAGE]
        edit(site)
        stream.readline()
        assert stream.readline().decode() not in (f"data: {before}\n", "")
    assert "previewed" in get(site, PAGE)[1] and version(site, "") == front


def test_an_edit_during_a_build_is_not_overwritten_and_is_read_again(site):
    site.on_build = lambda: edit(site)
    site.rebuild()
    assert "previewed" in get(site, PAGE)[1]
    site.on_build = lambda: write(site.built, PAGE, "built")
    site.rebuild()
    assert site.marked == ["chapters/log"] and "built" in get(site, PAGE)[1]


def test_a_changed_style_sheet_reloads_every_page(site):
    site.rebuild()
    before = version(site, PAGE)
    site.rebuild()
    assert version(site, PAGE) == before
    front = version(site, "")
    edit(site)
    site.on_build = lambda: write(site.built, "_static/book.css", "other")
    site.rebuild()
    assert version(site, "") != front


def test_a_failed_build_leaves_the_served_pages_alone(site):
    def fail():
        write(site.built, PAGE, "half written")
        raise Refusal("the pages were not built")

    site.on_build = fail
    with pytest.raises(Refusal):
        site.rebuild()
    assert "first" in get(site, PAGE)[1] and get(site, API)[0] == 503


def test_a_removed_page_is_no_longer_served_but_a_product_stays(site):
    write(site.folder, "_static/play/core.wasm", "")
    site.on_build = (site.built / PAGE).unlink
    site.rebuild()
    assert get(site, PAGE)[0] == 404 and get(site, "_static/play/core.wasm")[0] == 200


def test_closing_ends_a_preview_that_is_still_loading_and_starts_no_other(monkeypatch, tmp_path):
    one, events = live.LiveSite(tmp_path), []

    class Loading:
        def __init__(self, *_):
            events.append("started")

        def wait_until_loaded(self):
            one.close()

        def close(self):
            events.append("closed")

    monkeypatch.setattr(live, "Preview", Loading)
    monkeypatch.setattr(live.process, "end_all", lambda: None)
    one._replace_preview()
    one._replace_preview()
    assert events == ["started", "closed"]


def post(site, name, **headers):
    request = urllib.request.Request(site.address + server.MAKE + name, b"", headers)
    return urllib.request.urlopen(request, timeout=5)


def test_requests_for_one_product_share_a_build_and_see_its_progress(site):
    calls, finish = [], threading.Event()

    def build_product(name, report):
        calls.append(name)
        report({"done": 1, "total": 2, "what": "log.cpp"})
        finish.wait(5)
        return ""

    site.maker = Maker(lambda: calls.append("published"), build_product)
    first, second = (post(site, "node", **{"X-Book": "make"}) for _ in range(2))
    assert json.loads(first.readline()) == json.loads(second.readline()) == INSTALLING
    assert not calls
    site.maker.start()
    while json.loads(first.readline())["what"] != "log.cpp":
        pass
    finish.set()
    for stream in (first, second):
        assert json.loads(stream.readlines()[-1]) == {"ready": True}
    assert calls == ["node", "published"]


@pytest.mark.parametrize(
    "name, headers",
    [("node", {}), ("nothing", {"X-Book": "make"}), ("exercise/log/none", {"X-Book": "make"})],
)
def test_a_request_needs_the_header_and_a_known_product(site, name, headers):
    with pytest.raises(urllib.error.HTTPError) as error:
        post(site, name, **headers)
    assert error.value.code == 404


def test_a_failed_product_is_reported_and_can_be_requested_again():
    results = iter(["it does not compile", ""])
    maker = Maker(lambda: None, lambda *_: next(results))
    maker.start()
    assert list(maker.request("node"))[-1] == {"error": "it does not compile"}
    assert list(maker.request("node"))[-1] == {"ready": True}


def test_without_a_toolchain_the_manifest_offers_nothing_on_demand(site):
    assert json.loads(get(site, server.MANIFEST[1:])[1])["on_demand"]
    site.maker.start("clang-19 is not installed")
    assert not json.loads(get(site, server.MANIFEST[1:])[1])["on_demand"]
    assert list(site.maker.request("node"))[-1] == {"error": "clang-19 is not installed"}


def test_the_build_process_returns_its_error_in_one_line():
    error = in_subprocess("nothing", print)
    assert "no product named 'nothing'" in error and "\n" not in error


def test_the_preview_renders_the_edited_page_and_few_or_open_dependents(tmp_path):
    pages = ["a", "b", "c", "d"]
    for page in pages:
        (tmp_path / f"{page}.rst").touch()
    used = {"a": {"brief.rst", "all.hpp"}, "b": {"all.hpp", "a.rst"}, "c": {"all.hpp"}}
    env = SimpleNamespace(
        srcdir=tmp_path,
        all_docs=pages,
        dependencies=used,
        doc2path=lambda page: tmp_path / f"{page}.rst",
    )

    def rendered(name, *open_pages):
        return affected(env, [str(tmp_path / name)], list(open_pages))

    assert rendered("a.rst") == ["a"] and rendered("a.rst", "b") == ["b", "a"]
    assert rendered("brief.rst") == ["a"]
    assert rendered("all.hpp", "c", "d") == ["c"]
    (tmp_path / "d.rst").unlink()
    assert rendered("d.rst") == []


def test_the_tutorial_and_break_it_are_built_before_any_page_asks(site, monkeypatch):
    def interrupt_when_idle(text="", *_):
        if text.startswith("Serving"):
            raise KeyboardInterrupt

    built = []
    site.maker = Maker(lambda: None, lambda name, _: built.append(name) or "")
    monkeypatch.setattr(site, "start_rebuilding", lambda: None)
    monkeypatch.setattr(reading, "_install_toolchain", lambda: "")
    monkeypatch.setattr(reading.terminal, "line", interrupt_when_idle)
    reading._serve(site, site.address)
    assert {"evening", "broken"} <= set(built)
