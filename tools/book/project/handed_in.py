"""Reads the node's sources from a student's tree, which is a folder or a zip file. All other files
are ignored."""

import re
import tempfile
from dataclasses import dataclass, field, replace
from pathlib import Path

from book.common import saved
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import migration
from book.exercises.releases import Release
from book.grading import archives, submissions
from book.grading.invalid_submission import InvalidSubmission
from book.own import checkouts, folder, layout, stubbing
from book.own.checkouts import Checkout
from book.project import milestone, stage_of_files
from weave.lint.rooms import room_of
from weave.story import STORY, Stage

# Always the book's version, so that a seed gives every student the same faults.
RANDOM_HEADER = "code/base/random.hpp"
# For a tree created with --essentials, this entry is added to the list of code that came from the
# book.
ESSENTIALS = "routine functions (--essentials)"
# The names are passed to CMake, which treats other characters as syntax.
NAME = re.compile(r"[\w./-]+", re.ASCII)


class OtherStage(InvalidSubmission):
    """The tree is readable, but is not at the stage that is being graded."""


class OtherRelease(InvalidSubmission):
    """The tree needs the tests of another release than the one that is being graded."""


@dataclass(frozen=True)
class Tree:
    """A student's sources. `given` lists what the student has copied from the book, according to
    the tree's state file. `essentials` is None if the tree lacks that file."""

    checkout: Checkout  # the book at the tree's release
    stage: Stage
    files: dict[str, str]
    given: list[str]
    essentials: bool | None = field(default=None, compare=False)

    def missing(self) -> list[str]:
        """Returns the stage's sources that this tree lacks."""
        book = self.checkout.tree(self.stage)
        return [path for path in book if is_student_source(path) and path not in self.files]


def is_student_source(path: str) -> bool:
    supplied = (stubbing.STUB_HEADER, milestone.STUB_HEADER, RANDOM_HEADER)
    return stubbing.is_to_write(path) and path not in supplied


def read(path: Path, stage: Stage | None, release: Release | None = None) -> Tree:
    """Reads the tree in the folder or archive `path`. If `stage` is None, the tree's state file
    must name the stage. A tree of another release than a given `release` is rejected."""
    try:
        if not archives.is_archive(path) or not path.is_file():
            return read_tree(_root(path, shown(path)), stage, release)
        with tempfile.TemporaryDirectory(prefix="book-") as scratch:
            archives.unpack_unambiguous(path, Path(scratch))
            return read_tree(_root(Path(scratch), shown(path)), stage, release)
    except OSError as error:
        reason = f"{shown(error.filename or path)} can't be read: {error.strerror}"
        raise InvalidSubmission(reason, "check its permissions") from None


def _root(path: Path, name: str) -> Path:
    for level in submissions.levels(path):
        found = [each for each in level if is_tree(each)]
        found = [each for each in found if (each / folder.STATE).is_file()] or found
        if len(found) > 1:
            both = " and ".join(str(each.relative_to(path)) for each in found[:2])
            raise InvalidSubmission(
                f"{name} contains more than one source tree: {both}", "submit only one"
            )
        if found:
            return found[0]
    raise InvalidSubmission(
        f"there is no tree of your own in {name}",
        "use the folder that ./book own start created, which contains code/",
    )


def is_tree(path: Path) -> bool:
    """Returns whether `path` is a student's tree. A clone of the book is not, although its
    practice/ may contain one."""
    return (path / "code" / "base").is_dir() and not (path / STORY).exists()


def read_tree(root: Path, stage: Stage | None, release: Release | None = None) -> Tree:
    given: list[str] = []
    essentials = recorded = None
    is_fixed = release is not None
    # The state file is optional, because archives and git repositories often omit .own/.
    if (root / folder.STATE).is_file():
        state = _state(root)
        if stage and stage.name != state.stage.name:
            raise _other_stage("the tree is at", state.stage, stage)
        stage, given = state.stage, [*([ESSENTIALS] if state.essentials else []), *state.given]
        essentials, recorded, is_fixed = state.essentials, state.release, is_fixed or state.is_fixed
    if stage is None:
        raise InvalidSubmission(
            f"the tree has no {folder.STATE}, so its stage is unknown",
            "give the stage with --stage",
        )
    files = _sources(root)
    if recorded:
        # A student may update a tree, but must not get an earlier release's tests by an edit.
        candidates = [each for each in checkouts.known() if each >= recorded]
    else:
        candidates = [release or checkouts.UNRECORDED, *checkouts.known()]
    pinned = checkouts.pinned_releases() if is_fixed else []
    found = _closest(files, stage, [checkouts.of(each, each in pinned) for each in candidates])
    if release and found.release != release:
        raise _other_release(found.release, release, recorded)
    tree = _with_current_paths(Tree(found, stage, files, given, essentials))
    other = stage_of_files.later_stage(tree.files, stage, found)
    if not recorded:
        other = other or stage_of_files.earlier_stage(tree.files, stage, found)
    if other:
        raise _other_stage("the tree has the sources of", other, stage)
    return tree


def _other_stage(subject: str, found: Stage, wanted: Stage) -> OtherStage:
    is_behind = found.number < wanted.number
    return OtherStage(
        f"{subject} stage {found}, but stage {wanted} is being graded",
        "advance it with ./book own next" if is_behind else f"submit it as it was at {wanted}",
    )


def _other_release(found: Release, wanted: Release, recorded: Release | None) -> OtherRelease:
    subject = "belongs to"
    if not recorded:
        subject = f"has no {folder.STATE}, and resembles"
    elif found != recorded:
        subject = f"records {recorded}, but resembles"
    remedy = f"grade it with --release {found}"
    if found not in checkouts.pinned_releases():
        remedy = "grade it alone, without --submissions and --release"
    elif found < wanted == checkouts.CURRENT.release:
        remedy += ", or run ./book own update in the tree"
    message = f"the tree {subject} release {found}, but {wanted} is being graded"
    return OtherRelease(message, remedy)


def _closest(files: dict[str, str], stage: Stage, candidates: list[Checkout]) -> Checkout:
    """Returns the candidate that has the most of `files` unchanged, and the first one in a tie.
    The tests of another release might not compile with the files, which would cost all points."""

    def shared(checkout: Checkout) -> int:
        tree = checkout.tree(stage) if stage.name in checkout.story.names else {}
        paths = files.keys() & tree.keys()
        return sum(layout.equal_ignoring_whitespace(files[path], tree[path]) for path in paths)

    return max(candidates, key=shared)


def _sources(root: Path) -> dict[str, str]:
    files = {}
    for entry in [root / "code", *sorted((root / "code").rglob("*"))]:
        path = entry.relative_to(root).as_posix()
        if "/." in path:  # hidden files of an editor or of macOS
            continue
        if entry.is_symlink() and (entry.is_dir() or is_student_source(path)):
            raise InvalidSubmission(
                f"{path} is a symbolic link", "replace it with the actual file or folder"
            )
        if is_student_source(path) and entry.is_file():
            files[path] = _text(entry, path)
    return files


def _with_current_paths(tree: Tree) -> Tree:
    """Applies the file moves up to the tree's release to an older tree. Other changes need
    `./book own update`, which the grader must not run: it would trust the student's copy of the old
    book, and could then put the book's solutions into the tree."""
    name, root = tree.stage.name, tree.checkout.root
    moves = {old: new for old, new in migration.moves(name, root).items() if old in tree.files}
    files = dict(tree.files)
    for old in sorted(moves, key=lambda path: Path(path).name != Path(moves[path]).name):
        if moves[old] not in files:
            files[moves[old]] = files.pop(old)
    files = {path: migration.with_new_includes(name, text, root) for path, text in files.items()}
    updated = replace(tree, files=files)
    for old, new in moves.items():
        if new not in tree.files and (room_of(old) != room_of(new) or updated.missing()):
            raise InvalidSubmission(
                f"the book has moved {old} to {new}", "run ./book own update in the tree"
            )
    return updated


def _state(root: Path) -> folder.Folder:
    try:
        return folder.read(root)
    except Refusal as refusal:
        raise InvalidSubmission(
            refusal.message.replace(f"{shown(root)}/", ""), refusal.remedy
        ) from None


def _text(directory: Path, path: str) -> str:
    if not NAME.fullmatch(path):
        raise InvalidSubmission(
            f"{path!r} is not a valid name for a source file",
            "use letters, digits and _, or delete it",
        )
    if directory.stat().st_size > submissions.MAX_FILE_BYTES:
        raise InvalidSubmission(
            f"{path} is larger than {submissions.MAX_FILE_BYTES // 1000} kB",
            "submit only text files",
        )
    try:
        text = saved.text(directory.read_bytes(), path)
    except Refusal as refusal:
        raise InvalidSubmission(refusal.message, refusal.remedy) from None
    for number, line in enumerate(text.splitlines(), 1):
        if line.startswith(folder.CONFLICT):
            remedy = "merge the two versions and remove the three conflict markers"
            raise InvalidSubmission(f"{path}:{number} has a merge conflict", remedy)
    return text
