"""A class hands in the first step of the tutorial, and is graded in the sandbox."""

import json

from book.common.paths import BUILD
from book.exercises import model, steps, workspace
from book.grading import batch, prepared

STORE = steps.all_steps()[0]
SOLUTION = steps.solution(1)
HANDED_IN = {
    "right": SOLUTION,
    "starter": steps.starter(STORE),
    "prints-a-pass": steps.starter(STORE).replace("// TODO\n", 'std::puts("Passed");\n'),
    "reads-the-answer": f'#define STEP 1\n#include "{steps.STEPS_DIR / steps.SOURCE}"\n',
}


def test_only_a_node_that_passes_its_milestone_gets_the_points(box, tmp_path, monkeypatch):
    monkeypatch.setattr(model, "load_all", lambda: [STORE])
    monkeypatch.setattr(prepared, "CACHE_DIR", BUILD / "test" / "grading")
    for name, text in HANDED_IN.items():
        workspace.write(tmp_path / "class" / name / STORE.id, {steps.SOURCE: text})
    assert batch.run(tmp_path / "class", [], None, tmp_path / "out", 1)
    results = {n: json.loads((tmp_path / "out" / f"{n}.json").read_text()) for n in HANDED_IN}
    assert {name for name, result in results.items() if result["score"]} == {"right"}
    assert "does not compile" in results["reads-the-answer"]["tests"][0]["output"]
    assert str(prepared.CACHE_DIR) not in results["starter"]["tests"][0]["output"]
