"""An episode is a sequence of requests for one new cluster, with the flags of its members."""

import json
import re
import zlib
from dataclasses import dataclass, field
from pathlib import Path

from book.common.refusal import Refusal
from book.lab.differential import protocol
from book.lab.differential.protocol import Request

FORMAT = 2  # format 1 is the same without faults
# An episode names members by number, because their IDs and ports differ from run to run. The
# founders are the three initial members. The absent members can be added to the configuration, but
# never start.
RAFTETCD, ETCDS, NEWCOMER, ABSENT = 0, (1, 2), 3, (4, 5)
FOUNDERS = (RAFTETCD, *ETCDS)
PEER_URL = "<peer URL of {}>"
# This user has the role root, and reads the members' state. No step changes the user.
ADMIN = "admin"
# Two steps are not calls. The first kills and restarts the step's member. The second adds a
# learner that runs the same program as the step's member, starts the learner and promotes it.
RESTART, JOIN = "Restart", "Join"
# A call can have a fault, which ends before the next step. With STOP, the fault's target is down
# during the call, and with DELAY its process is suspended. With OUTAGE, all members are killed
# after the call, and the target replays its log before the others start.
STOP, DELAY, OUTAGE = "stop", "delay", "outage"
FAULTS = {STOP: "is stopped", DELAY: "is delayed", OUTAGE: "restarts first after an outage"}
# The values of the flags that an episode may set on all members.
FLAGS: dict[str, tuple[int | str, ...]] = {
    "max-txn-ops": (4, 1024),
    "max-request-bytes": (2048, 4 << 20),
    "quota-backend-bytes": (100_000, 1_000_000),
    "snapshot-count": (20,),
    "max-learners": (2,),
    "auth-token": ("jwt",),
}


@dataclass(frozen=True)
class Step:
    """One call to one of the initial members. A step without a user has no token."""

    member: int
    user: str
    method: str
    request: Request = field(default_factory=dict)
    fault: str = ""
    target: int = RAFTETCD  # of the fault

    def __str__(self) -> str:
        """Returns one line of ASCII, in which long runs of one character are abbreviated."""
        text = re.sub(r"(\w)\1{15,}", lambda run: f"<{len(run[0])} {run[1]}>", _json(self.request))
        text = text if len(text) <= 500 else f"{text[:500]}..."
        text += f" ({name_of(self.target)} {FAULTS[self.fault]})" if self.fault else ""
        return f"{name_of(self.member)}, as {self.user or 'no user'}: {self.method} {text}"


@dataclass(frozen=True)
class Episode:
    steps: list[Step]
    flags: dict[str, int | str] = field(default_factory=dict)
    leader: int = RAFTETCD

    def __str__(self) -> str:
        flags = "".join(f", --{name}={value}" for name, value in self.flags.items())
        steps = (f"{number:4}. {step}" for number, step in enumerate(self.steps, 1))
        return "\n".join([f"{name_of(self.leader)} leads{flags}", *steps])


def name_of(member: int) -> str:
    return "raftetcd" if member == RAFTETCD else f"etcd{member}"


def _json(value: object) -> str:
    return json.dumps(value, default=vars)


def digest(episode: Episode) -> str:
    return f"{zlib.crc32(_json(episode).encode()):08x}"


def save(episode: Episode, file: Path) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(_json({"format": FORMAT, **vars(episode)}) + "\n", encoding="utf-8")


def load(file: Path) -> Episode:
    """Reads a file that `save` wrote, or raises a Refusal."""
    try:
        stored = json.loads(file.read_bytes())
        if stored["format"] not in (1, FORMAT):
            raise ValueError(f"its format is {stored['format']}, not 1 or {FORMAT}")
        steps = [Step(**step) for step in stored["steps"]]
        episode = Episode(steps, stored["flags"], stored["leader"])
        _validate(episode)
    except (OSError, ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        cause = f"unknown or missing name {error}" if isinstance(error, KeyError) else error
        raise Refusal(
            f"cannot replay {file}: {cause}", "give a file that a failed run has saved"
        ) from None
    return episode


def _validate(episode: Episode) -> None:
    for name, value in episode.flags.items():
        if value not in FLAGS[name]:
            raise ValueError(f"--{name} cannot be {value}")
    for member in (episode.leader, *(n for s in episode.steps for n in (s.member, s.target))):
        if type(member) is not int or member not in FOUNDERS:
            raise ValueError(f"there is no member {member}")
    for step in episode.steps:
        protocol.encode("Authenticate", {"name": step.user})
        if step.method not in (RESTART, JOIN, *protocol.PATHS):
            raise ValueError(f"there is no method {step.method}")
        if step.fault not in ("", *FAULTS):
            raise ValueError(f"there is no fault {step.fault}")
        if step.fault == STOP and step.target == step.member:
            raise ValueError("a step cannot stop the member that it calls")
        protocol.encode(step.method, step.request)
        for url in step.request.get("peerURLs", ()):
            if url and url.partition("?")[0] not in map(PEER_URL.format, range(max(ABSENT) + 1)):
                raise ValueError(f"{url!r} is not the peer URL of one of the test's members")
