"""The three reading routes through the book. This is the only place that lists their pages."""

from dataclasses import dataclass

from book.exercises.steps import ONWARD
from weave.pages.words import N_
from weave.story import Story

FORK = "chapters/life-of-a-put"  # every route includes this page, which ends with a choice of route


@dataclass(frozen=True)
class Route:
    name: str  # readers' browsers store this name, so it must not change
    title: str
    summary: str
    pages: tuple[str, ...]


def part_page(number: int) -> str:
    """Returns the name of a part's opening page."""
    return f"docs/parts/part-{number}"


def _in(folder: str, names: str) -> list[str]:
    return [f"{folder}/{name}" for name in names.split()]


def routes(story: Story) -> tuple[Route, ...]:
    """Returns the routes in the order of the front page."""
    learn = (
        "docs/what-raft-is-for",
        *_in("docs/evening", "store elections replication commit persistence exactly-once"),
        ONWARD,
        FORK,
        part_page(2),
        *_in("chapters", "log storage majorities elections replication what-is-committed ready"),
        part_page(3),
        *_in("chapters", "elections-that-do-no-harm reading-without-writing"),
        *_in("chapters", "snapshots-and-compaction changing-the-members"),
        "docs/alternatives",
        "docs/where-next",
    )
    source = ["docs/functions/index", "docs/etcd-map"]
    for part in story.parts:
        source.append(part_page(part.number))
        source += [f"chapters/{c.slug}" for c in story.chapters if c.part == part.number]
    operate = (
        "docs/troubleshooting-etcd",
        FORK,
        *_in("chapters", "majorities elections handing-over snapshots-and-compaction"),
        part_page(4),
        *_in("chapters", "write-ahead-log restart cluster-members corruption"),
        part_page(5),
        *_in("chapters", "mvcc database-file compaction leases membership-api watch"),
        *_in("chapters", "kubernetes auth performance"),
        "docs/recovering-etcd",
        *_in("docs/reference", "operators maintenance backup recovery"),
    )
    return (
        Route("learn", N_("Learn Raft"), N_("See it work, then write your own"), learn),
        Route(
            "source",
            N_("Read etcd’s source"),
            N_("Function by function, or the whole book"),
            (*source, "docs/where-next"),
        ),
        Route("operate", N_("Operate etcd"), N_("Quorums, disks, members and backups"), operate),
    )
