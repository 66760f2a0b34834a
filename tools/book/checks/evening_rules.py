"""Checks the tutorial's probes with the slips and the designs of exercises/evening/rules.toml."""

import re
import tempfile
import tomllib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from book.common.refusal import Refusal
from book.exercises import step_failures, step_programs, steps
from book.exercises.model import Exercise

FILE = steps.STEPS_DIR / "rules.toml"
# Words of raftcheck's protocol, which a reader of the tutorial has never seen.
WIRE_WORDS = re.compile(r"(?i)protocol|JSON|msg_id|node_ids|_ok\b|error \d|\bc\d+\b|`|undefined")
# Compiling the standard headers takes most of the time, so all variants share one program.
CHOOSER = """\
#include <cstdlib>
#define newRaft newFirstRaft
{bind}
#undef newRaft
namespace evening {{
std::unique_ptr<BoundRaft> newRaft(Host& host) {{
  switch (std::atoi(std::getenv("VARIANT"))) {{
{cases}
  }}
  std::abort();
}}
}}
"""


@dataclass(frozen=True)
class Variant:
    name: str
    text: str
    rule: str = ""  # the rule that it breaks; empty for a correct design


def variants(step: Exercise) -> list[Variant]:
    table = tomllib.loads(FILE.read_text(encoding="utf-8"))
    found = [
        Variant(str(edit), _edited(step, [edit]), rule)
        for rule, *edit in table["slips"][steps.milestone(step)]
    ]
    designs = [design for design in table["design"] if step.step in design["steps"]]
    found += [Variant(design["name"], _edited(step, design["edits"])) for design in designs]
    if step.step > 1:  # in step 1, the host does not start an election
        found.append(Variant("the finished file", steps.solution(len(steps.all_steps()))))
    return found


def check(step: Exercise) -> Iterator[str]:
    """Yields for each variant what is wrong with its result, or an empty string."""
    tried = variants(step)
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        failures = step_failures.probe(step.step, build(step, tried, Path(scratch)))
    for variant, failure in zip(tried, failures, strict=True):
        rule, report = (failure.rule, "\n".join(failure.report())) if failure else ("", "")
        if rule != variant.rule:
            yield f"{variant.name} breaks the rule {rule!r}, not {variant.rule!r}:\n{report}"
        elif WIRE_WORDS.search(report):
            yield f"{variant.name} is explained in terms of the protocol:\n{report}"
        else:
            yield ""


def build(step: Exercise, tried: Sequence[Variant], folder: Path) -> list[list[str]]:
    """Returns the command that runs each variant."""
    includes = steps.solution(step.step).partition("struct Raft")[0]
    structs = [
        f"namespace v{number} {{\n{variant.text[variant.text.index('struct Raft') :]}}}\n"
        for number, variant in enumerate(tried)
    ]
    step_programs.write_sources(folder, "".join([includes, *structs, "using v0::Raft;\n"]))
    case = "case {0}: return std::unique_ptr<BoundRaft>(new Bound<v{0}::Raft>(host));"
    cases = "\n".join(case.format(number) for number in range(len(tried)))
    bind = folder / "glue" / "bind.cpp"
    bind.write_text(CHOOSER.format(bind=bind.read_text("utf-8"), cases=cases), encoding="utf-8")
    if not (built := step_programs.build(folder, step.step)).ok:
        errors = "\n".join(re.findall(r".*error.*", built.output))
        raise Refusal(f"a variant of {step.id} does not compile:\n{errors}", f"fix {FILE.name}")
    program = str(folder / step_programs.PROGRAM)
    return [["env", f"VARIANT={number}", program] for number in range(len(tried))]


def _edited(step: Exercise, edits: Sequence[Sequence[str]]) -> str:
    text = re.sub(r" *//.*", "", steps.solution(step.step))
    for function, *pairs in edits:
        old = new = text if function == "Raft" else steps.functions(text)[function]
        for find, replace in zip(pairs[::2], pairs[1::2], strict=True):
            pattern = re.escape(find).replace(r"\ ", r"\s+").replace("…", ".*?")
            new, count = re.subn(pattern, replace, new, flags=re.DOTALL)
            if count != 1:
                raise Refusal(
                    f"{find!r} occurs {count} times in {function} of {step.id}, not once",
                    f"fix {FILE.name}",
                )
        text = text.replace(old, new)
    return text
