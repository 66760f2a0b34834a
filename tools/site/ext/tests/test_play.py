"""The markup of scenes, and which pages load the player."""

import sys
from pathlib import Path
from types import SimpleNamespace
from typing import Any

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[1])]

from bookext import play  # noqa: E402


class App:
    """Records the scripts and style sheets that an extension adds to a page."""

    def __init__(self) -> None:
        self.asked: list[tuple[str, dict[str, str]]] = []

    def add_js_file(self, name: str, **how: str) -> None:
        self.asked.append((name, how))

    def add_css_file(self, name: str, priority: int = 500) -> None:
        self.asked.append((name, {}))


def write(root: Path, *names: str, text: str = "{}") -> Path:
    for name in names:
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root


def test_a_scenario_is_not_marked_as_a_recording(tmp_path: Path) -> None:
    root = write(tmp_path, "diagrams/scenarios/one.txt")
    assert play.element(root, "one", False, "<svg/>", before='until="3"') == (
        '<raft-scene name="one" until="3" command="./book scenario diagrams/scenarios/one.txt" '
        'loading="Loading the controls …"><svg/></raft-scene>'
    )
    assert " open " in play.element(root, "one", False, "<svg/>", is_open=True)


def test_a_program_plays_its_recording_and_says_why(tmp_path: Path) -> None:
    of_threads = play.element(tmp_path, "a_program", True, "<svg/>")
    assert play.THREADS in of_threads and 'command="./book scene a_program"' in of_threads
    assert "turns" not in of_threads
    assert play.PROGRAM in play.element(tmp_path, "a_program", False, "<svg/>")


def test_markup_is_the_same_before_and_after_compilation(tmp_path: Path) -> None:
    write(tmp_path, "diagrams/scenarios/one.txt")
    write(tmp_path, "diagrams/traces/threads.json", text='{"turns": []}')

    def markup() -> list[str]:
        return [play.element(tmp_path, name, True, "<svg/>") for name in ("one", "threads")]

    before = markup()
    write(tmp_path, "build/play/core.wasm", "build/play/compiler/threads.tar.gz")
    assert markup() == before and f'turns="{play.TURNS}"' in before[1]


def test_no_extension_reads_the_compiled_products() -> None:
    """Only book.site.player may look into build/play; it does not write HTML."""
    signs = ('"build" / "play"', "build/play", "PAGE_COMPILER", "PAGE_ZIP", "book.wasm", "sizes(")
    sources = [*(EXT / "bookext").glob("*.py"), EXT.parents[2] / "conf.py"]
    texts = {path.name: path.read_text(encoding="utf-8") for path in sources}
    assert [(name, sign) for name in texts for sign in signs if sign in texts[name]] == []


def test_the_modules_of_a_page_have_versioned_addresses() -> None:
    app: Any = SimpleNamespace(config=SimpleNamespace(book_script_query="?v=1"))
    context = {"js_tag": lambda _: "by Sphinx", "pathto": lambda name, resource: f"../{name}"}
    play.add_versions(app, "a", "page.html", context, None)
    plain = SimpleNamespace(filename="a.js", attributes={})
    module = SimpleNamespace(filename="b.js", attributes={"type": "module"})
    assert context["js_tag"](plain) == "by Sphinx"
    assert context["js_tag"](module) == '<script type="module" src="../b.js?v=1"></script>'


def test_only_pages_with_such_scenes_load_it() -> None:
    app = App()
    play.page(app, "a", "page.html", {"body": "<figure><svg></svg></figure>"}, None)
    assert app.asked == []
    play.page(app, "a", "page.html", {"body": '<raft-scene name="one"></raft-scene>'}, None)
    assert ("play/start.js", {"type": "module"}) in app.asked
