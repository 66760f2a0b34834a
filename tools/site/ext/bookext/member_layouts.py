"""The coordinates of the boxes and arrows in member_map.py, for wide and for narrow screens."""

from dataclasses import dataclass

from weave.pages.words import N_

Point = tuple[int, int]
Rectangle = tuple[int, int, int, int]  # left, top, width, height
HEIGHT = 56  # the height of a component's box


@dataclass(frozen=True)
class Arrow:
    """`label_at` is the middle of the label's baseline, and `queue_at` the centre of the symbol for
    a queue. The arrow is drawn in the state of the component `owner`."""

    owner: str
    points: tuple[Point, ...]
    label: str = ""
    label_at: Point = (0, 0)
    queue_at: Point | None = None
    both_ways: bool = False


@dataclass(frozen=True)
class Layout:
    size: Point
    boxes: dict[str, Rectangle]
    frames: dict[str, Rectangle]
    arrows: tuple[Arrow, ...]


def _column(left: int, width: int, **tops: int) -> dict[str, Rectangle]:
    return {name: (left, top, width, HEIGHT) for name, top in tops.items()}


STATE, DISK = N_("state machine"), N_("Raft's storage on disk")
CALLS, PEER_QUEUES, APPLY_QUEUE = N_("calls"), N_("peer queues"), N_("apply queue")
EVENTS, RESULT = N_("events"), N_("result")

# fmt: off
WIDE = Layout(
    (776, 420),
    {
        "clients": (8, 1, 146, 24),
        "peers": (622, 80, 146, 24),
        **_column(8, 146, grpc=50, watches=148, leases=210, store=272, file=334),
        **_column(220, 146, workers=50, apply=148),
        **_column(410, 146, propose=50, raft=148, ready=246, wal=334),
        **_column(622, 146, transport=148, snapshots=334),
    },
    {STATE: (1, 140, 160, 274), DISK: (403, 326, 372, 88)},
    (
        Arrow("grpc", ((81, 25), (81, 50)), both_ways=True),
        Arrow("grpc", ((154, 66), (220, 66)), CALLS, (185, 54), (184, 66)),
        Arrow("grpc", ((220, 92), (154, 92)), "Mailbox", (188, 114), (190, 92)),
        Arrow("propose", ((366, 78), (410, 78))),
        Arrow("propose", ((483, 106), (483, 148)), "propc", (515, 127), (483, 123)),
        Arrow("ready", ((483, 204), (483, 246)), "readyc", (517, 225), (483, 221)),
        Arrow("wal", ((483, 302), (483, 334))),
        Arrow("transport", ((556, 274), (695, 274), (695, 204)), PEER_QUEUES, (630, 297),
              (630, 274)),
        Arrow("transport", ((622, 176), (556, 176)), "recvc", (591, 163), (592, 176)),
        Arrow("transport", ((695, 148), (695, 104)), both_ways=True),
        Arrow("apply", ((410, 274), (293, 274), (293, 204)), APPLY_QUEUE, (348, 297), (348, 274)),
        Arrow("apply", ((220, 176), (161, 176))),
        Arrow("apply", ((293, 148), (293, 106)), RESULT, (315, 133)),
        Arrow("watches", ((81, 148), (81, 106)), EVENTS, (105, 130)),
    ),
)
NARROW = Layout(
    (356, 746),
    {
        "clients": (115, 1, 142, 24),
        "peers": (26, 698, 142, 24),
        **_column(26, 322, grpc=50),
        **_column(26, 142, workers=156, propose=266, raft=378, ready=502, transport=614),
        **_column(204, 144, watches=156, leases=218, store=280, file=342, apply=446, wal=602,
                  snapshots=664),
    },
    {STATE: (197, 148, 158, 272), DISK: (197, 594, 158, 150)},
    (
        Arrow("grpc", ((186, 25), (186, 50)), both_ways=True),
        Arrow("grpc", ((56, 106), (56, 156)), CALLS, (28, 132), (56, 128)),
        Arrow("grpc", ((106, 156), (106, 106)), "Mailbox", (143, 138), (106, 134)),
        Arrow("propose", ((97, 212), (97, 266))),
        Arrow("propose", ((97, 322), (97, 378)), "propc", (129, 351), (97, 347)),
        Arrow("ready", ((97, 434), (97, 502)), "readyc", (131, 469), (97, 465)),
        Arrow("wal", ((150, 558), (150, 576), (276, 576), (276, 602))),
        Arrow("transport", ((46, 558), (46, 614)), PEER_QUEUES, (96, 588), (46, 584)),
        Arrow("transport", ((26, 642), (11, 642), (11, 406), (26, 406)), "recvc", (42, 469),
              (11, 465)),
        Arrow("transport", ((97, 670), (97, 698)), both_ways=True),
        Arrow("apply", ((168, 534), (276, 534), (276, 502)), APPLY_QUEUE, (226, 557), (226, 534)),
        Arrow("apply", ((276, 446), (276, 420))),
        Arrow("apply", ((204, 474), (184, 474), (184, 184), (168, 184)), RESULT, (184, 489)),
        Arrow("watches", ((276, 156), (276, 106)), EVENTS, (300, 134)),
    ),
)
# fmt: on
