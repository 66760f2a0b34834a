"""Draws the map that the chapters about the server show: one member, its threads and its queues.

docs/contributing/architecture.rst describes the same threads and queues.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from html import escape

from docutils import nodes

from bookext import member_layouts
from bookext.member_layouts import Arrow, Layout, Point, Rectangle
from bookext.nodes import make, raw
from weave.pages.words import N_, _

FIRST_PART = 4  # the first part that shows this map; earlier parts show the map of the Raft node
CURRENT, BUILT, LATER = "lit", "built", "absent"  # classes in picture.css


@dataclass(frozen=True)
class Component:
    name: str
    job: str
    thread: str


WORKERS, READY, WRITER = N_("worker threads"), N_("Ready thread"), N_("snapshot writer")
COMPONENTS = {
    "grpc": Component(N_("gRPC server"), N_("reads and writes sockets"), N_("I/O thread")),
    "workers": Component(N_("Worker pool"), N_("decodes and serves calls"), WORKERS),
    "propose": Component(N_("Propose, ReadIndex"), N_("waits for the result"), WORKERS),
    "raft": Component(N_("Raft's event loop"), N_("elects and replicates"), N_("its own thread")),
    "ready": Component(N_("Ready loop"), N_("saves and sends"), READY),
    "wal": Component(N_("WAL"), N_("entries and hard state"), READY),
    "snapshots": Component(N_("Snapshot files"), N_("replace old entries"), WRITER),
    "transport": Component(N_("Transport"), N_("carries Raft's messages"), N_("threads per peer")),
    "apply": Component(N_("Apply loop"), N_("applies entries in order"), N_("apply thread")),
    "store": Component(N_("MVCC store"), N_("keys by revision"), N_("compactor thread")),
    "file": Component(N_("Database file"), N_("the store, saved as bbolt"), WRITER),
    "leases": Component(N_("Leases"), N_("expire keys"), N_("lease threads")),
    "watches": Component(N_("Watches"), N_("report changes"), N_("watch thread")),
}
OUTSIDE = {"clients": N_("clients"), "peers": N_("other members")}
EARLIER_PARTS = {"raft"}
# The components that each chapter is about. A component is faded before its first chapter.
SUBJECTS = {
    "a-disk-that-forgets": {"wal", "snapshots"},
    "write-ahead-log": {"wal"},
    "snapshot-files": {"snapshots"},
    "restart": {"ready", "wal", "snapshots"},
    "transport": {"transport"},
    "a-server": {"propose", "ready", "apply"},
    "server-reads": {"propose", "ready"},
    "cluster-members": {"ready", "transport"},
    "corruption": {"wal", "snapshots"},
    "three-processes": {"workers"},
    "a-seat-in-etcd": {"transport", "apply"},
    "mvcc": {"store"},
    "apply": {"apply", "store"},
    "database-file": {"file"},
    "compaction": {"store"},
    "grpc": {"grpc"},
    "v3-api": {"workers", "propose"},
    "leases": {"leases"},
    "membership-api": {"workers", "propose"},
    "watch": {"watches"},
    "locks": {"store", "leases", "watches"},
    "kubernetes": {"store", "leases", "watches"},
    "auth": {"apply", "file"},
    "tokens": {"grpc", "workers"},
    "joining-etcd": {"transport", "snapshots", "leases"},
    "simulation": {"raft", "ready", "wal", "snapshots", "apply", "store", "file", "leases"},
    "every-order": {"propose", "raft"},
    "mutation": {"raft"},
    "trace-validation": {"raft"},
    "linearizability": {"propose", "raft", "ready", "wal", "apply"},
    "performance": {"grpc", "workers", "propose", "raft", "ready", "wal", "transport", "apply"},
}


def states(slugs: Sequence[str]) -> dict[str, str]:
    """Returns each component's state, given the book's chapters up to the current one."""
    built = EARLIER_PARTS.union(*(SUBJECTS.get(slug, ()) for slug in slugs))
    current = SUBJECTS.get(slugs[-1], set())
    return {
        key: CURRENT if key in current else BUILT if key in built else LATER for key in COMPONENTS
    }


def figure(slugs: Sequence[str], ident: str) -> nodes.Element:
    """Returns the picture in both layouts, with a caption that explains its notation."""
    state = states(slugs)
    wide = _svg(member_layouts.WIDE, state, "wide", ident)
    narrow = _svg(member_layouts.NARROW, state, "narrow", ident)
    caption = [
        _("One member of the cluster, with this chapter's components highlighted."),
        _("Dotted components belong to later chapters.") if LATER in state.values() else "",
        _("The last line of a box names a thread, and slots on an arrow show a queue."),
    ]
    return make(
        "figure",
        raw(f'<div class="rooms-view">{wide}{narrow}</div>'),
        make("figcaption", nodes.paragraph("", " ".join(filter(None, caption)))),
        class_="picture",
        style=f"--w:{member_layouts.WIDE.size[0]}px",
    )


def described(state: dict[str, str]) -> str:
    """Returns the text alternative of the picture."""

    def names(wanted: str) -> str:
        return "; ".join(_(COMPONENTS[key].name) for key in state if state[key] == wanted)

    sentences = [
        _(
            "The gRPC server queues a client's write for a worker, which proposes the write to "
            "Raft's event loop. The Ready thread sends the new entry to the other members through "
            "the transport, appends the entry to the WAL and calls fsync. Committed entries pass "
            "through the apply queue to the apply thread, which changes the state machine: the "
            "MVCC store with its database file, the leases and the watches. The result returns to "
            "the client through the worker and the gRPC server."
        ),
        names(CURRENT) and _("Highlighted in this chapter: {rooms}.", rooms=names(CURRENT)),
        names(LATER) and _("Not built yet: {rooms}.", rooms=names(LATER)),
    ]
    return " ".join(filter(None, sentences))


def _svg(layout: Layout, state: dict[str, str], kind: str, ident: str) -> str:
    width, height = layout.size
    shapes = [
        *(_frame(title, box) for title, box in layout.frames.items()),
        *(_outside(name, layout.boxes[key]) for key, name in OUTSIDE.items()),
        *(_component(key, layout.boxes[key], state[key]) for key in COMPONENTS),
        *(_arrow(arrow, state[arrow.owner]) for arrow in layout.arrows),
    ]
    return (
        f'<svg class="rooms member rooms-{kind}" viewBox="0 0 {width} {height}" width="{width}" '
        f'height="{height}" role="img" aria-labelledby="{ident}-{kind}">'
        f'<desc id="{ident}-{kind}">{escape(described(state))}</desc>{"".join(shapes)}</svg>'
    )


def _rect(box: Rectangle, radius: int, css: str) -> str:
    x, y, width, height = box
    return f'<rect class="{css}" x="{x}" y="{y}" width="{width}" height="{height}" rx="{radius}"/>'


def _text(english: str, x: float, y: int, css: str, anchor: str = "middle") -> str:
    position = f'x="{x:g}" y="{y}" text-anchor="{anchor}"'
    return f'<text class="{css}" {position}>{escape(_(english))}</text>'


def _frame(title: str, box: Rectangle) -> str:
    x, y, _width, height = box
    return _rect(box, 8, "m-frame") + _text(title, x + 9, y + height - 7, "m-label", "start")


def _outside(name: str, box: Rectangle) -> str:
    x, y, width, _height = box
    return _rect(box, 12, "m-frame") + _text(name, x + width / 2, y + 16, "m-job")


def _component(key: str, box: Rectangle, state: str) -> str:
    component, (x, y, width, _height) = COMPONENTS[key], box
    middle = x + width / 2
    shapes = [
        _rect(box, 5, "m-box"),
        _text(component.name, middle, y + 18, "m-name"),
        _text(component.job, middle, y + 34, "m-job"),
        _text(component.thread, middle, y + 49, "m-thread"),
    ]
    if key == "wal":
        shapes.append(_rect((x + width - 48, y + 4, 44, 17), 8, "m-badge"))
        shapes.append(_text("fsync", x + width - 26, y + 16, "m-fsync"))
    return f'<g class="{state}">{"".join(shapes)}</g>'


def _arrow(arrow: Arrow, state: str) -> str:
    points = arrow.points
    line = " ".join(f"{x},{y}" for x, y in points)
    shapes = [f'<polyline class="way" points="{line}"/>', _head(points[-2], points[-1])]
    if arrow.both_ways:
        shapes.append(_head(points[1], points[0]))
    if arrow.queue_at:
        x, y = arrow.queue_at
        shapes += [_rect((x + dx, y - 6, 6, 12), 0, "m-slot") for dx in (-9, -3, 3)]
    if arrow.label:
        shapes.append(_text(arrow.label, *arrow.label_at, "m-label"))
    return f'<g class="{LATER if state == LATER else BUILT}">{"".join(shapes)}</g>'


def _head(start: Point, tip: Point) -> str:
    """Returns the arrowhead of a horizontal or vertical line."""
    dx, dy = ((to > at) - (to < at) for at, to in zip(start, tip))
    x, y = tip[0] - 8 * dx, tip[1] - 8 * dy
    corners = f"{tip[0]},{tip[1]} {x + 4 * dy},{y + 4 * dx} {x - 4 * dy},{y - 4 * dx}"
    return f'<polygon class="way-head" points="{corners}"/>'
