"""Tests which scripts the front page preloads."""

import sys
from pathlib import Path

EXT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(EXT))

from bookext import front  # noqa: E402


def test_all_statically_imported_scripts_are_preloaded(tmp_path: Path) -> None:
    files = {
        "front/start.js": 'import { a } from "./stage.js";\nimport {\n  b,\n} from "../core.js";\n',
        "front/stage.js": '// import { no } from "./no.js"\nimport "./start.js";\n',
        "core.js": 'const later = () => import("./later.js");\n',
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    home = tmp_path.resolve()
    found = front.imported(home / "front" / "start.js")
    assert found == {home / name for name in files}
