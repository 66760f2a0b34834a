"""The C++ driver, which runs a reader's Raft as a process until the tree has its own raftkv."""

from pathlib import Path

from weave import story
from weave.story import Chapter, Stage

TARGET = "own_member"
FOLDER = f"code/raft/{TARGET}"  # in the copy of a tree
MAIN = Path(__file__).with_name("own_member_main.cpp")
HEADERS = ("core.hpp", "disk.hpp", "events.hpp", "http.hpp", "network.hpp", "store.hpp")
FIRST_STAGE, RAFTKV_STAGE = "ELECTION", "THREE_PROCESSES"


def stages() -> tuple[Stage, ...]:
    """Returns the stages that run with the driver."""
    outline = story.load()
    return outline.stages[outline.names.index(FIRST_STAGE) : outline.names.index(RAFTKV_STAGE)]


def files(stage: Stage) -> dict[str, str]:
    """Returns the files to add to the copy of a tree. CMake finds the program by its file name."""
    return {
        f"{FOLDER}/{file.name}": file.read_text(encoding="utf-8")
        for file in (MAIN, *map(MAIN.with_name, HEADERS))
        if stage in stages()
    }


def unused_chapters(stage: Stage) -> list[Chapter]:
    """Returns the chapters up to `stage` whose features the driver does not use."""
    outline = story.load()
    used = range(outline.stage("MESSAGES").number, outline.stage("READY").number + 1)
    unused = [each for each in outline.stages[1 : stage.number] if each.number not in used]
    return list(dict.fromkeys(one for each in unused for one in outline.chapters_of(each)))


def no_commit_text(stage: Stage) -> str:
    """Returns the response to a put at a stage that cannot commit, and otherwise ""."""
    commit = story.load().stage("COMMIT")
    if stage.number >= commit.number:
        return ""
    chapter = story.load().chapter(commit.chapter)
    return (
        f"At {stage}, a leader cannot commit entries yet. Puts and reads work after "
        f'chapter {chapter.number}, "{chapter.title}" (stage {commit}).'
    )
