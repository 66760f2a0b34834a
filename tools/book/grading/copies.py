"""Finds every copy of a student's work, in all uploads and in the archives inside them."""

import re
import shutil
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from book.common import saved
from book.common.refusal import Refusal
from book.exercises import migration, model, workspace
from book.exercises.model import Exercise
from book.exercises.progress import PROGRESS
from book.grading import archives, downloads, submissions, variant
from book.grading.handed_in import GIVEN, MAX_FILE_BYTES, is_junk_file
from book.grading.invalid_submission import InvalidSubmission
from book.grading.submissions import Submission
from book.own import bodies

GENERATED = ("build", "pages", "node_modules", GIVEN)  # folders that hold no student's work
OTHER_ARCHIVES = (".rar", ".7z", ".gz", ".bz2", ".xz", ".zst", ".zipx")
REMARK = re.compile(r"(#|//).*")  # in an answer.txt
MAX_ARCHIVES = 10  # the number of archives that are unpacked for one student
MAX_DEPTH = 12  # levels of folders that are searched in an upload
UNPACK = "unpack or remove it, or ask the student for a .zip file"
KEEP_ONE = "remove the copies that should not count"
UNPACK_ONE = "replace the archive with a folder that has the version that should count"


@dataclass(frozen=True)
class Copy:
    """`practice` contains the exercise's folder; `label` is the answer's place in the uploads."""

    label: str
    practice: Path


@dataclass
class Work:
    """The contents of a submission as (label, path), with the outermost folders first."""

    scratch: Path
    folders: list[tuple[str, Path]] = field(default_factory=list)
    files: list[tuple[str, Path]] = field(default_factory=list)
    broken: list[str] = field(default_factory=list)  # why an archive could not be unpacked
    repeated: list[str] = field(default_factory=list)  # which archive has a path twice
    unpacked: int = 0

    def add(self, label: str, upload: Path) -> None:
        if archives.is_archive(upload):
            self._unpack(label, upload)
        elif upload.is_dir():
            self._walk(label, upload)
        elif upload.is_file():
            self.files.append((label or upload.name, upload))

    def add_renamed(self, uploads: list[Path]) -> None:
        """Adds a platform's loose files as one folder, under the names that the student gave."""
        folder = self.scratch / "renamed"
        folder.mkdir()
        for upload in uploads:
            target = folder / submissions.original_name(upload)
            if target.exists():  # a second version, which the review must see
                target = folder / upload.name / target.name
                target.parent.mkdir()
            shutil.copyfile(upload, target, follow_symlinks=False)
        self._walk("", folder)

    def _unpack(self, label: str, archive: Path) -> None:
        self.unpacked += 1
        root = self.scratch / str(self.unpacked)
        try:
            if self.unpacked > MAX_ARCHIVES:
                raise InvalidSubmission(
                    f"{label} was not unpacked", f"submit at most {MAX_ARCHIVES} archives"
                )
            paths = archives.unpack(archive, root)
        except InvalidSubmission as error:
            self.broken.append(str(error))
            return
        if paths:
            names = ", ".join(sorted(set(paths))[:3])
            problem = f"{label or archive.name} has {names} twice, with different contents"
            self.repeated.append(saved.printable(f"{problem}; only the last version was read"))
        self.add(label, root)

    def _walk(self, label: str, root: Path) -> None:
        level, nested = [(label, root)], []
        for _ in range(MAX_DEPTH):
            self.folders += level
            inside = [
                (f"{name}/{path.name}".lstrip("/"), path)
                for name, folder in level
                for path in sorted(folder.iterdir())
                if not is_junk_file(path.name) and not path.is_symlink()
            ]
            level = [(n, p) for n, p in inside if p.is_dir() and p.name not in GENERATED]
            level = [(name, path) for name, path in level if not is_tool_output(path)]
            files = [(name, path) for name, path in inside if path.is_file()]
            self.files += files
            nested += [(name, path) for name, path in files if archives.is_archive(path)]
        for name, path in nested:
            self._unpack(name, path)

    def unopened_archives(self) -> list[str]:
        """A sentence for each archive whose contents are unknown."""
        return self.broken + [
            f"{label} is not a zip or tar file, so it was not read"
            for label, path in self.files
            if path.suffix.lower() in OTHER_ARCHIVES and not archives.is_archive(path)
        ]

    def ids(self, exercises: list[Exercise]) -> set[str]:
        return {exercise.id for exercise in exercises if self.locations(exercise)}

    def locations(self, exercise: Exercise) -> list[Copy]:
        """All copies of an answer, including the starters and the answers to other variants."""
        folders = [
            Copy(f"{label}/{exercise.id}".lstrip("/"), folder)
            for label, folder in self.folders
            if (folder / exercise.id).is_dir()
            if not (folder / exercise.id / model.FILE).exists()  # the book's own exercises/
            if not (exercise.step and _has_only_brief(folder / exercise.id))
        ]
        downloaded = downloads.arrange(exercise, self.files, self.scratch)
        return folders + [Copy(label, practice) for label, practice in downloaded]

    def copies(self, exercise: Exercise) -> list[Copy]:
        """The different versions of an answer. The starter counts only if no copy is edited."""
        found = _of_seed(exercise, self.locations(exercise))
        if len(found) < 2:
            return found
        versions: dict[tuple[str | None, ...], Copy] = {}
        for copy in found:
            if is_edited(exercise, texts := _answers(exercise, copy)):
                versions.setdefault(tuple(texts.values()), copy)
        edited = list(versions.values()) or _repaired_elsewhere(exercise, found)
        return [copy for copy in edited if not is_practice(exercise, copy)] or edited or found[:1]

    def answer_files(self, exercise: Exercise) -> list[Path]:
        """The files of all copies of an answer."""
        return [file for it in self.locations(exercise) for file in _answer_files(exercise, it)]

    def untouched(self, exercise: Exercise) -> list[str]:
        """The paths of the starter's files that are missing, empty or unchanged in all copies."""
        answers = [_answers(exercise, copy) for copy in self.locations(exercise)]
        return [
            path
            for path, starter in workspace.starter(exercise).items()
            if not any(_is_written(exercise, texts[path], path, starter) for texts in answers)
        ]


def is_environment(folder: Path) -> bool:
    """Whether the folder is a virtual environment of Python, and has none of the student's code."""
    is_marked = (folder / "pyvenv.cfg").is_file() or (folder / "conda-meta").is_dir()
    return is_marked and not any(folder.glob("*.py"))


def is_tool_output(folder: Path) -> bool:
    """Whether pip or CMake has filled the folder, whose name the student may have chosen."""
    is_build = (folder / "CMakeCache.txt").is_file() and not (folder / "CMakeLists.txt").is_file()
    return is_build or is_environment(folder) or folder.name in ("site-packages", "CMakeFiles")


@contextmanager
def opened(submission: Submission) -> Iterator[Work]:
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        work = Work(Path(scratch))
        renamed = [upload for upload in submission.uploads if submissions.original_name(upload)]
        for upload in submission.uploads:
            if upload not in renamed:
                work.add(upload.name if submission.more else "", upload)
        if renamed:
            work.add_renamed(renamed)
        yield work


def ids(submission: Submission, exercises: list[Exercise]) -> set[str]:
    """The IDs of those exercises for which the submission has a folder or a download."""
    with opened(submission) as work:
        return work.ids(exercises)


def conflict(exercise: Exercise, found: list[Copy]) -> str:
    labels = " and ".join(copy.label for copy in found)
    return f"there are {len(found)} different answers to {exercise.id}: {labels}"


def _of_seed(exercise: Exercise, found: list[Copy]) -> list[Copy]:
    """A page's zip may have an answer to the public exercise, and one for each seed. Leaves out the
    answers to other variants, unless there are no others."""

    def is_for_another_seed(copy: Copy) -> bool:
        if model.SEED_FOLDER.fullmatch(copy.practice.name):
            return f"{copy.practice.name}/{exercise.id}" != exercise.saved_id
        return bool(exercise.seed) and (copy.practice / exercise.saved_id).is_dir()

    return [copy for copy in found if not (exercise.task and is_for_another_seed(copy))] or found


def is_practice(exercise: Exercise, copy: Copy) -> bool:
    """Whether the copy is for the public version of an exercise that the course varies. A page and
    ./book start save a progress file beside their answers, whereas a handout does not."""
    if not variant.is_variant(exercise) or not (copy.practice / PROGRESS.name).is_file():
        return False
    return not variant.SEED_LINE.search(_answers(exercise, copy)[variant.ANSWER] or "")


def _has_only_brief(folder: Path) -> bool:
    """Whether the folder is as a handout has it for a step, which students solve elsewhere."""
    names = [path.name for path in folder.iterdir() if not is_junk_file(path.name)]
    return names == [workspace.BRIEF]


def _answer_files(exercise: Exercise, copy: Copy) -> list[Path]:
    """Returns the files of `copy` that are graded, in the order of the starter's files."""
    folder = copy.practice / exercise.id
    paths = workspace.answer_paths(exercise, folder).values()
    return [saved.in_any_case(folder / path) for path in paths]


def _answers(exercise: Exercise, copy: Copy) -> dict[str, str | None]:
    """Returns the `text_of` each file of `copy`, by its path in the starter."""
    texts = map(text_of, _answer_files(exercise, copy))
    return {
        path: text and migration.with_new_includes(exercise.stage, text)
        for path, text in zip(workspace.starter(exercise), texts)
    }


def is_edited(exercise: Exercise, files: Mapping[str, str | None]) -> bool:
    """Whether the student has edited any file of the starter."""
    starter = workspace.starter(exercise)
    return any(_is_written(exercise, files[path], path, text) for path, text in starter.items())


def _is_written(exercise: Exercise, text: str | None, path: str, starter: str) -> bool:
    """Whether the student has edited `text`. Comments and white space are ignored, because they
    differ between the starters of different releases, and between editors."""
    if text is None or not text.strip():
        return False
    if path.endswith(".txt"):
        return REMARK.sub("", text).split() != REMARK.sub("", starter).split()
    if migration.same_code(text, starter):
        return False
    return not (exercise.holes or exercise.bugs) or not _keeps_tasks(exercise, text, path, starter)


def _repaired_elsewhere(exercise: Exercise, found: list[Copy]) -> list[Copy]:
    """Returns the different copies whose code is not today's starter. A student may have repaired
    a planted bug in another function than the one that has it."""
    starter = workspace.starter(exercise)
    versions: dict[tuple[str, ...], Copy] = {}
    for copy in found:
        texts = _answers(exercise, copy)
        code = {bug.file: texts[bug.file] or starter[bug.file] for bug in exercise.bugs}
        if not all(migration.same_code(text, starter[path]) for path, text in code.items()):
            versions.setdefault(tuple(code.values()), copy)
    return list(versions.values())


def _keeps_tasks(exercise: Exercise, text: str, path: str, starter: str) -> bool:
    """Whether `text` still has every function of the starter that has a hole or a bug. The file's
    other functions may differ between the starters of different releases."""
    try:
        book, given, yours = bodies.by_name([workspace.tree(exercise.stage)[path], starter, text])
    except ValueError:
        return False
    tasks = [name for name in given if name not in book or given[name].body != book[name].body]
    return bool(tasks) and all(
        name in yours and migration.same_code(yours[name].body, given[name].body) for name in tasks
    )


def text_of(path: Path) -> str | None:
    """Returns the file's text, None if it is missing, or a unique string if it is not text."""
    path = saved.in_any_case(path)
    if path.is_symlink() or not path.is_file():
        return None
    try:
        if path.stat().st_size <= MAX_FILE_BYTES:
            return saved.text(path.read_bytes(), path.name)
    except Refusal, OSError:
        pass
    return f"\0{path}"
