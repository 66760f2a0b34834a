"""`./book handout course.toml DIR`: writes a folder for students with a course's pages and
exercises, and without their answers.

The book's sources contain the answers, so the handout has the rest of the node as compiled objects.
Only the files that a student edits are included as source."""

import difflib
import html
import json
import platform
import re
import statistics
import tempfile
import textwrap
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import cache
from pathlib import Path

from book.common import terminal
from book.common.paths import shown, typed
from book.common.refusal import Refusal
from book.exercises import assistants, grades, grading, scripts, solutions, steps, workspace
from book.exercises.model import Exercise
from book.grading import batch, kit, lateness, node_toolchains, origin, sandbox, variant, workflow
from book.grading import course as courses
from book.grading.course import Course, Item
from book.setup import install

TEMPLATES = Path(__file__).with_name("for_students")
TEST_PACKAGES = "libgtest-dev libgmock-dev"  # for every exercise that ./check compiles
SERVER_PACKAGES = (  # for those that link any other library
    "libcpp-httplib-dev libssl-dev libmicrohttpd-dev nlohmann-json3-dev libcli11-dev "
    "libnghttp2-dev libwslay-dev liblmdb-dev libyaml-dev libcrypt-dev zlib1g-dev"
)
SYSTEMS = {  # by code name, which is also the tag of the dev container's image
    "bookworm": "Debian 12",
    "trixie": "Debian 13",
    "noble": "Ubuntu 24.04",
    "resolute": "Ubuntu 26.04",
}
PAGES = "pages"
SCRIPTS = ("check", "read")
COMPILED = (".o", ".wasm", "")  # file name suffixes
MIN_ANSWER_LENGTH = 40  # characters; a shorter answer is searched for together with its context


def write(
    file: Path, directory: Path, build_pages: Callable[[Path, Sequence[str], Path], None]
) -> None:
    """Writes the handout completely or not at all. `build_pages` builds the course's chapters."""
    if directory.exists() and (not directory.is_dir() or any(directory.iterdir())):
        raise Refusal(f"{shown(directory)} is not empty", "name a new directory")
    course = courses.load(file, submitted_at={})
    fixed = [
        i.exercise for i in course.items if not i.milestone and not variant.is_variant(i.exercise)
    ]
    if same := [exercise.id for exercise in fixed if course.seed]:
        terminal.line(f"The seed has no effect on {', '.join(same)}.")
    if course.seed and course.variants == 1:
        terminal.line(
            f"For a new class, add `variants = 2` to {shown(file)}, so that the seed changes every "
            "Predict exercise."
        )
    if not course.release:
        terminal.line(grading.release_advice(shown(file)))
    for concern in (*course.concerns, *lateness.offset_concerns(course)):
        terminal.warn(str(concern))
    checked = [item for item in course.items if item.is_of_chapter]
    install.ensure(_group([item.exercise for item in checked]))
    scripts.prepare([item.exercise for item in course.items])
    directory.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=directory.parent, prefix=".handout-") as scratch:
        staging = Path(scratch) / "staging"
        with terminal.Step("Writing the exercises") as step:
            for number, item in enumerate(course.items):
                step.at(number, len(course.items), item.exercise.id)
                if item.is_of_chapter:
                    kit.write(item.exercise, staging / item.exercise.id)
            write_texts(course, staging, {i.exercise.id for i in checked if _is_undivided(i)})
        build_pages(file, course.chapters, staging / PAGES)
        _reject_leaked_answers(course, staging)
        if directory.exists():
            directory.rmdir()
        staging.chmod(0o755)
        staging.rename(directory)
    several = len(course.items) > 1
    subject = f"{len(course.items)} exercises are" if several else "One exercise is"
    terminal.line(
        f"{subject} in {shown(directory)}, without {'solutions' if several else 'its solution'}."
    )
    terminal.line(f"Students should start with {typed(directory / 'README.md')}.")
    if any(item.exercise.task for item in course.items):
        if origin.site():
            terminal.line(f"It links the exercises at the prompt to {origin.site()}; try a link.")
        else:
            terminal.warn(
                "the handout cannot link the exercises at the prompt to the site — set BOOK_URL to "
                "the site's address, and write the handout again"
            )
    if not any((directory / PAGES).rglob("core.wasm")):
        terminal.line(
            "Clusters in the pages play as recordings, which show terms instead of values. For "
            "live clusters, run ./book read once, and then write the handout again."
        )
    if not (directory / workflow.WORKFLOW_FILE).exists():
        terminal.line(
            "No GitHub workflow was included, because this copy of the book was not cloned from "
            "GitHub."
        )


def _group(exercises: list[Exercise]) -> str:
    """Returns the group of dependencies that handing out these exercises needs."""
    kinds = {exercise.kind for exercise in exercises if not exercise.task}
    return "handout" if kinds - {"predict"} else "exercise" if kinds else "text"


def _is_undivided(item: Item) -> bool:
    """Returns whether the grader passes or fails the exercise as a whole, despite `partial`."""
    return item.partial and len(batch.validated(item.papers[0], sandbox.find()).scored_parts) < 2


def write_texts(course: Course, staging: Path, undivided: Collection[str] = ()) -> None:
    """Writes the files that need neither a compiler nor Sphinx. The exercises `undivided` have
    only one part that earns points."""
    for item in course.items:
        files = _files(item.exercise) if item.is_of_chapter else {workspace.BRIEF: _brief(item)}
        workspace.write(staging / item.exercise.id, files)
    _write_top_level_files(course, staging, undivided)


def _files(exercise: Exercise) -> dict[str, str]:
    companions = workspace.companions(exercise)
    companions[workspace.BRIEF] = companions[workspace.BRIEF].partition("\nThen run:\n")[0] + (
        f"\nThen, in the folder with README.md:\n\n    ./check {exercise.id}\n"
    )
    return workspace.starter(exercise) | companions


def address(exercise: Exercise, course: Course) -> str:
    """Returns the address of an exercise at the prompt, relative to the site's root if that is
    unknown. The site stores the query for the other exercises, so the query has their numbers of
    hints too. The seed 0 removes the stored seed of an earlier course."""
    hints = {item.exercise.path.name: item.hints for item in course.items if item.exercise.task}
    usual = statistics.mode(hints.values())
    query = f"seed={exercise.seed}&hints={usual}"
    query += "".join(f"&hints-{name}={count}" for name, count in hints.items() if count != usual)
    return f"{origin.site()}chapters/{exercise.chapter}.html?{query}#exercise-{exercise.path.name}"


def _in_browser(course: Course) -> str:
    """Returns the README's section on the exercises at the prompt, if the course has any."""
    link = "<{}>" if origin.site() else "`{}` on the book's site"
    links = "".join(
        f"* {item.exercise.title}: {link.format(address(item.exercise, course))}\n"
        for item in course.items
        if item.exercise.task
    )
    return links and (TEMPLATES / "IN_BROWSER.md").read_text("utf-8").replace("@LINKS@\n", links)


def _brief(item: Item) -> str:
    """Returns the brief of a step or a milestone. Both come without files, because they need the
    book's raftcheck, and a step's starter would contain the answer to the previous step."""
    if item.milestone:
        versions = (
            f"When this handout was written, the grader had {node_toolchains.versions()}. "
            "Ask your teacher before you use a newer version or another language."
        )
        return f"{item.milestone.handout()}\n{textwrap.fill(versions, 80)}\n"
    exercise = item.exercise
    return (
        f"{exercise.id}: {exercise.title}\n\n"
        f'This is step {exercise.step} of the tutorial "Raft in an evening".\n'
        f"Its rules are in {PAGES}/{steps.page_of(exercise)}.html.\n"
        "Get the book as README.md describes, and run these commands in its folder:\n\n"
        f"    ./book start {exercise.id}\n    ./book check {exercise.id}\n\n"
        "Submit the zip file that ./book export writes. Each step is graded from its own\n"
        "file, so the last step's raft.cpp alone does not earn the earlier steps' points.\n"
    )


def _write_top_level_files(course: Course, staging: Path, undivided: Collection[str]) -> None:
    rows = "".join(
        f"* `{item.exercise.id}`: {item.exercise.title}, about {_duration(item)}"
        + f", {grades.plain(item.points + item.hidden_points)} points"
        + ", with partial credit" * (item.partial and item.exercise.id not in undivided)
        + (f", due {item.due:%Y-%m-%d %H:%M %Z}\n" if item.due else "\n")
        for item in course.items
    )
    checked = [item.exercise.id for item in course.items if item.is_of_chapter]
    if len(checked) < len(course.items):
        rows += (TEMPLATES / "ELSEWHERE.md").read_text("utf-8")
    compiles = any(kit.compiles_at_home(i.exercise) for i in course.items if i.is_of_chapter)
    programs = "python node" + " gcc clang" * compiles
    set_up = [f"sudo sh {kit.GRADER_DIR}/toolchain.sh {programs}"]
    packages = TEST_PACKAGES + f" {SERVER_PACKAGES}" * kit.links_other_libraries(staging)
    set_up += ["sudo apt-get update", f"sudo apt-get install -y {packages}"] * compiles
    at_prompt = any(item.exercise.task for item in course.items)
    values = {
        "@CXX@\n": (TEMPLATES / "CXX.md").read_text("utf-8") * compiles,
        "@PAGE_ZIP@\n": (TEMPLATES / "PAGE_ZIP.md").read_text("utf-8") * at_prompt,
        "@TITLE@": course.title or "Exercises",
        "@EXERCISES@\n": rows,
        "@LATE@\n": lateness.rules(course),
        "@IN_BROWSER@\n": _in_browser(course),
        "@BOOK@\n": origin.instructions(),
        "@PROGRAMS@": programs,
        "@SET_UP@": " && ".join(set_up),
        "@SET_UP_LINES@": "\n    ".join(set_up),
        "@CODE_NAME@": _code_name(),
        "@SYSTEM@": SYSTEMS[_code_name()],
        "@FIRST@": next(iter(checked), ""),
    }
    targets = {
        "README.md": "README.md",
        **{name: name for name in SCRIPTS},
        "devcontainer.json": kit.CONTAINER,
    }
    for name, target in targets.items():
        text = (TEMPLATES / name).read_text("utf-8")
        if not checked:  # the rest of the template is about ./check
            if name != "README.md":
                continue
            text = "# @TITLE@\n\n@EXERCISES@\n\n@LATE@\n@BOOK@\n"
        for placeholder, value in values.items():
            if name.endswith(".json"):
                value = json.dumps(value, ensure_ascii=False)[1:-1]
            text = text.replace(placeholder, value)
        workspace.write(staging, {target: text})
    rules = {assistants.NAME: assistants.rules(TEMPLATES / assistants.NAME)}
    # Without the attribute, Git for Windows would give the scripts line endings that sh rejects.
    workspace.write(staging, {".gitignore": "build/\n", ".gitattributes": "* -text\n"} | rules)
    workspace.write(staging, workflow.files(course))
    if checked:
        kit.write_grader(staging, at_prompt)
        kit.pin_container(staging)
        for name in SCRIPTS:
            (staging / name).chmod(0o755)


def _code_name() -> str:
    """Returns the system that students need. Objects do not link with an older C library."""
    try:
        release = platform.freedesktop_os_release()
    except OSError:
        release = {}
    names = (release.get(key, "") for key in ("UBUNTU_CODENAME", "VERSION_CODENAME"))
    return next((name for name in names if name in SYSTEMS), "bookworm")


def _duration(item: Item) -> str:
    return f"{item.milestone.hours} hours" if item.milestone else f"{item.exercise.minutes} minutes"


def _reject_leaked_answers(course: Course, staging: Path) -> None:
    """Raises a Refusal if a starter or a page contains the answer to another exercise. If an
    exercise's own files answer a later sheet, it only warns, because the exercise cannot be
    compiled without that code. No syllabus has such a pair, but a teacher's course file may."""
    for path, exercise in leaks(course, texts_in(staging)):
        leak = f"{path} contains the answer to {exercise.id}"
        if exercise not in course.later:
            raise Refusal(leak, "put these exercises in different assignments; nothing was written")
        if path.startswith(f"{PAGES}/"):
            raise Refusal(leak, "remove it from `later`; nothing was written")
        terminal.warn(f"{leak} — award points for only one of the two exercises")


def leaks(course: Course, texts: dict[str, str]) -> Iterator[tuple[str, Exercise]]:
    """Yields the name of each text that answers an exercise of this or a later sheet, and that
    exercise. An answer that is in a hint which the course hands out is allowed."""
    own = [(item.exercise, item.hints) for item in course.items if not item.milestone]
    for exercise, count in (*own, *((exercise, 0) for exercise in course.later)):
        hints = [plain(hint.replace("`", "")) for hint in exercise.hints]
        secret = [a for a in answers(exercise) if not any(a in hint for hint in hints[:count])]
        if exercise not in course.later:
            secret += [hint for hint in hints[count:] if len(hint) >= MIN_ANSWER_LENGTH]
        for name, text in texts.items():
            if any(answer in text for answer in secret):
                yield name, exercise


def texts_in(folder: Path) -> dict[str, str]:
    """Returns the searchable text of every file that is not compiled, by its relative path."""
    return {
        str(path.relative_to(folder)): "\n".join(readings(path))
        for path in sorted(folder.rglob("*"))
        if path.is_file() and path.suffix not in COMPILED
    }


def reveals_answer(one: Exercise, other: Exercise) -> bool:
    """Returns whether the files that come with one exercise contain the answer to the other."""
    found = supplied_text(one)
    return any(answer in found for answer in answers(other))


@cache
def supplied_text(one: Exercise) -> str:
    """Returns the text of the files that come with an exercise, without whitespace."""
    texts = workspace.starter(one) | workspace.companions(one)
    if one.kind in ("fill", "hunt", "kill"):
        # If the student edits a header that the node includes, the handout also has the sources
        # that must be compiled again. Only a build can tell which, so all sources count.
        tree = workspace.tree(one.stage)
        node = "".join(text for path, text in tree.items() if not path.endswith("_test.cpp"))
        is_included = any(f'{Path(path).name}"' in node for path in texts if path.endswith(".hpp"))
        kinds = (".hpp", ".cpp") if is_included else (".hpp",)
        texts = {path: text for path, text in tree.items() if path.endswith(kinds)} | texts
    return plain("".join(texts.values()))


def readings(path: Path) -> list[str]:
    """Returns a file's text without whitespace. A page that shows a diff yields two texts, the one
    before the change and the one after it."""
    text = path.read_text("utf-8", errors="replace")
    if path.suffix != ".html":
        return [plain(text)]
    views = (re.sub(f"<{tag}\\b.*?</{tag}>", "", text, flags=re.DOTALL) for tag in ("ins", "del"))
    return [plain(html.unescape(re.sub(r"<[^>]*>", "", view))) for view in views]


@cache
def answers(exercise: Exercise) -> tuple[str, ...]:
    """Returns the passages that are in the solution but not in the starter, without whitespace."""
    found = []
    starter, solution = workspace.starter(exercise), solutions.solution(exercise)
    for path, text in solution.items():
        solved, old = text.splitlines(), starter.get(path, "").splitlines()
        if path.endswith(".txt"):  # a scenario, whose single lines are too common to search for
            new = [at for at, line in enumerate(solved) if line not in old]
            found.append(plain("\n".join(solved[new[0] : new[-1] + 1])))
            continue
        whole, before = plain(text), plain(starter.get(path, ""))
        matcher = difflib.SequenceMatcher(None, old, solved, autojunk=False)
        for kind, _, _, first, last in matcher.get_opcodes():
            if kind in ("insert", "replace"):
                while len(answer := plain("\n".join(solved[first:last]))) < len(whole) and (
                    len(answer) < MIN_ANSWER_LENGTH or whole.count(answer) > 1 or answer in before
                ):
                    first, last = max(0, first - 1), min(len(solved), last + 1)
                found.append(answer)
    return tuple(found)


def plain(text: str) -> str:
    return "".join(text.split())
