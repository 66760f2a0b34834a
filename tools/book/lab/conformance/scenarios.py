"""Conversations from a seed: the same seed and number give the same directives on every machine.

The writer knows little about Raft, on purpose; it keeps to what both sides can play. Election
timeouts are random, so a node is told its own before it is ticked. What etcd can't survive is cut
off after etcd has played it: see `compare`.
"""

from __future__ import annotations

import random
import re
from collections.abc import Callable

from book.lab.conformance import rare

Lines = list[str]
LEVELS = ("debug", "info", "warn", "error")
TYPES = (
    "MsgApp",
    "MsgAppResp",
    "MsgVote",
    "MsgVoteResp",
    "MsgHeartbeat",
    "MsgHeartbeatResp",
    "MsgProp",
    "MsgPreVote",
    "MsgPreVoteResp",
    "MsgSnap",
    "MsgTimeoutNow",
)
LOUDNESS = (*LEVELS, "Fatal", "NONE")
ODD_DATA = ('say"so"', "back\\slash", "naïve", "日本", "x" * 200, "0", "a\tb", "zero\u200bwidth")
STRANGERS = (17, 31)  # voters without a node, whose ids are not the same in log lines

# What nodes are told now and then, and how often.
OPTIONS = {
    "prevote=true": 0.3,
    "checkquorum=true": 0.35,
    "async-storage-writes=true": 0.3,
    "step-down-on-removal=true": 0.3,
    "disable-conf-change-validation=true": 0.03,
}

# How often each directive comes, in five kinds of conversation.
CALM = {
    "propose": 6,
    "stabilize": 9,
    "campaign": 2,
    "tick_heartbeat": 2,
    "status": 2,
    "raft_log": 1,
    "raft_state": 1,
    "tick_election": 1,
    "report_unreachable": 1,
    "compact": 1,
    "log_level": 1,
}
WILD = {
    "propose": 5,
    "process_ready": 10,
    "deliver": 10,
    "campaign": 2,
    "tick_heartbeat": 2,
    "tick_election": 1,
    "report_unreachable": 1,
    "stabilize": 1,
    "raft_log": 1,
    "status": 1,
    "raft_state": 1,
    "compact": 1,
    "odd": 1,
}
SPLIT = {
    "propose": 5,
    "stabilize_some": 6,
    "lose": 5,
    "rarity": 2,
    "usurp": 2,
    "campaign": 2,
    "tick_heartbeat": 2,
    "tick_election": 2,
    "deliver": 2,
    "stabilize": 1,
    "report_unreachable": 1,
    "status": 1,
    "raft_log": 1,
    "raft_state": 1,
}
MEMBERS = {
    "change_members": 8,
    "stabilize": 8,
    "propose": 4,
    "join": 2,
    "transfer": 2,
    "campaign": 1,
    "stabilize_some": 2,
    "process_ready": 2,
    "deliver": 2,
    "process_thread": 1,
    "compact": 1,
    "tick_heartbeat": 1,
    "status": 1,
    "raft_state": 1,
    "odd_change": 1,
}
BEHIND = {
    "propose": 5,
    "lag": 5,
    "stabilize": 4,
    "compact": 4,
    "rarity": 3,
    "stabilize_some": 3,
    "process_ready": 3,
    "process_thread": 3,
    "deliver": 3,
    "send_snapshot": 1,
    "forget": 1,
    "transfer": 1,
    "campaign": 1,
    "tick_heartbeat": 2,
    "tick_election": 2,
    "status": 2,
    "raft_log": 1,
}
KINDS = (CALM, CALM, WILD, WILD, SPLIT, SPLIT, MEMBERS, MEMBERS, MEMBERS, BEHIND, BEHIND, BEHIND)


def scenario(seed: int, number: int, pinned: bool = True) -> Lines:
    """The directives of one conversation; unless pinned, nodes draw their own timeouts."""
    lines = _Writer(random.Random(f"{seed} {number}")).write()
    return lines if pinned else [t for t in lines if not t.startswith("set-randomized")]


def fair(lines: Lines) -> bool:
    """Is every node told its timeout right before it is ticked? Otherwise two nodes may differ by
    what they drew, and neither is wrong."""
    return all(
        before.startswith(f"set-randomized-election-timeout {line.split()[1]} timeout=")
        for before, line in zip([""] + lines, lines)
        if re.match(r"tick-\w+ \d", line)
    )


class _Writer:
    def __init__(self, chance: random.Random) -> None:
        self.chance = chance
        self.lines: Lines = []
        self.nodes: list[int] = []
        self.favourite = 1  # who campaigned last, and so may well be leader
        self.options = ""  # of every node of the cluster
        self.index = 0  # where its logs begin

    def write(self) -> Lines:
        if self.often(0.25):
            self.log_level()
        kinds = self.chance.choice(KINDS)
        self.add_nodes(kinds is MEMBERS)
        if self.often(0.85):
            self.campaign()
            if self.often(0.8):
                self.say("stabilize")
        verbs: list[Callable[[], None]] = [getattr(self, name) for name in kinds]
        for verb in self.chance.choices(verbs, list(kinds.values()), k=self.chance.randint(4, 28)):
            verb()
        if self.often(0.3):
            self.say("stabilize")
        return self.lines

    def say(self, line: str) -> None:
        self.lines.append(line)

    def often(self, share: float) -> bool:
        return self.chance.random() < share

    def node(self) -> int:
        return self.chance.choice(self.nodes)

    def likely_leader(self) -> int:
        return self.favourite if self.often(0.6) else self.node()

    def some(self, least: int = 1) -> str:
        count = self.chance.randint(least, len(self.nodes))
        return " ".join(map(str, self.chance.sample(self.nodes, count)))

    def add_nodes(self, members_change: bool) -> None:
        """One cluster from one snapshot; now and then a voter without a node, or a node without a
        cluster. Limits on bytes are left out where members change: an entry that changes them is
        two bytes longer if somebody has set its type to zero, as etcd's harness does."""
        count = self.chance.choices((1, 2, 3, 4, 5), (1, 2, 8, 2, 4))[0]
        ids = list(range(1, count + 1))
        learners = [i for i in ids[1:] if self.often(0.12)]
        voters = [i for i in ids if i not in learners]
        if self.often(0.04):
            voters.append(self.chance.choice((count + 1, *STRANGERS)))
        if self.often(0.1):
            self.chance.shuffle(voters)
        config = f"voters=({','.join(map(str, voters))})"
        if learners:
            config += f" learners=({','.join(map(str, learners))})"
        self.index = self.chance.randint(2, 12)
        config += f" index={self.index}"
        if self.often(0.6):
            chosen = [option for option, share in OPTIONS.items() if self.often(share)]
            self.options = "".join(f" {option}" for option in chosen)
            if "checkquorum=true" in chosen and self.often(0.15):
                self.options += " read-only=lease-based"
        config += self.options
        together = self.often(0.75)
        for size in [count] if together else [1] * count:
            limits = ""
            if self.often(0.3):
                limits += f" inflight={self.chance.randint(1, 4)}"
            if self.often(0.25):
                most = 1 if members_change else self.chance.choice((1, 1, 20, 64))
                limits += f" max-committed-size-per-ready={most}"
            self.say(f"add-nodes {size} {config}{limits}")
        if self.often(0.05) and count + 1 not in voters:
            self.say("add-nodes 1" + self.chance.choice(("", " index=9")))
            ids.append(count + 1)
        self.nodes = ids

    def propose(self) -> None:
        for _ in range(self.chance.choice((1, 1, 1, 2, 3))):
            data = (
                self.chance.choice(ODD_DATA)
                if self.often(0.05)
                else self.chance.choice("abcdefgh") * self.chance.randint(1, 4)
                + str(len(self.lines))
            )
            self.say(f"propose {self.likely_leader()} {data}")

    def stabilize(self) -> None:
        level = f" log-level={self.chance.choice(LOUDNESS)}" if self.often(0.1) else ""
        self.say("stabilize" + level)

    def stabilize_some(self) -> None:
        self.say(f"stabilize {self.some()}")

    def campaign(self) -> None:
        self.favourite = self.node()
        if self.often(0.1):  # level none hides all but errors, and a campaign needs no snapshot
            self.lines += ["log-level none", f"campaign {self.favourite}", "log-level debug"]
        else:
            self.say(f"campaign {self.favourite}")

    def process_ready(self) -> None:
        self.say(f"process-ready {self.node() if self.often(0.7) else self.some()}")

    def deliver(self) -> None:
        kind = f" type={self.chance.choice(TYPES)}" if self.often(0.25) else ""
        self.say(f"deliver-msgs {self.node() if self.often(0.5) else self.some()}{kind}")

    def drop(self) -> None:
        kind = f" type={self.chance.choice(TYPES)}" if self.often(0.2) else ""
        self.say(f"deliver-msgs drop=({self.some().replace(' ', ',')}){kind}")
        if self.often(0.1):  # what a node says to itself is not lost
            node = self.node()
            self.say(f"deliver-msgs drop=({node},{self.chance.choice(STRANGERS)}) {node}")

    def lose(self) -> None:
        """What a node has to say reaches only some."""
        self.propose()
        self.say(f"process-ready {self.likely_leader()}")
        self.drop()
        if self.often(0.5):
            self.deliver()

    def usurp(self) -> None:
        """A leader writes for itself while the others choose another one."""
        old = self.favourite
        others = [node for node in self.nodes if node != old] or self.nodes
        for number in range(self.chance.randint(0, 3)):
            self.say(f"propose {old} lost{number}")
        self.say(f"process-ready {old}")
        self.say(f"deliver-msgs drop=({','.join(map(str, others))})")
        self.favourite = self.chance.choice(others)
        self.say(f"campaign {self.favourite}")
        self.say(f"stabilize {' '.join(map(str, others))}")
        if self.often(0.3):
            self.say(f"deliver-msgs drop=({old})")

    def tick_heartbeat(self) -> None:
        self._tick("tick-heartbeat")

    def tick_election(self) -> None:
        self._tick("tick-election")

    def _tick(self, what: str) -> None:
        node = self.likely_leader()
        self.say(f"set-randomized-election-timeout {node} timeout={self.chance.randint(1, 9)}")
        self.say(f"{what} {node}")

    def report_unreachable(self) -> None:
        self.say(f"report-unreachable {self.likely_leader()} {self.node()}")

    def compact(self) -> None:
        self.say(f"compact {self.likely_leader()} {self.applied()}")

    def applied(self) -> int:
        """About so much, if everything went well."""
        proposed = sum(line.startswith("propose ") for line in self.lines)
        return self.index + self.chance.randint(0, 1 + proposed * 2 // 3)

    def rarity(self) -> None:
        nodes = list(map(str, self.nodes))
        self.lines += rare.random_fragment(self.chance, self.favourite, nodes, self.applied())

    def lag(self) -> None:
        """Somebody misses a while, and what it missed may be gone when it is heard again."""
        late = self.node()
        others = [node for node in self.nodes if node != late] or self.nodes
        for number in range(self.chance.randint(1, 3)):
            self.say(f"propose {self.likely_leader()} late{number}")
        self.say(f"stabilize {' '.join(map(str, others))}")
        self.say(f"deliver-msgs drop=({late})")
        if self.often(0.7):
            self.compact()
        if self.often(0.6):
            self.tick_heartbeat()

    def process_thread(self) -> None:
        which = self.chance.choice(("append", "apply"))
        self.say(f"process-{which}-thread {self.node() if self.often(0.8) else self.some()}")

    def send_snapshot(self) -> None:
        """By a follower, too, but rarely: two who take each other for the leader never end."""
        sender = self.node() if self.often(0.1) else self.favourite
        self.say(f"send-snapshot {sender} {self.node()}")

    def forget(self) -> None:
        self.say(f"forget-leader {self.node()}")

    def transfer(self) -> None:
        self.say(f"transfer-leadership from={self.likely_leader()} to={self.node()}")

    def join(self) -> None:
        """A node that finds an empty disk, and is made a member or not."""
        if len(self.nodes) > 6:
            return
        self.nodes.append(max(self.nodes) + 1)
        self.say(f"add-nodes 1{self.options}")
        if self.often(0.2):
            self.say(f"send-snapshot {self.likely_leader()} {self.nodes[-1]}")
        if self.often(0.8):
            self._change([f"{self.chance.choice('vvl')}{self.nodes[-1]}"])

    def change_members(self) -> None:
        count = self.chance.choice((1, 1, 1, 2, 3, 0))
        ids = self.chance.sample(self.nodes, min(count, len(self.nodes)))
        self._change([f"{self.chance.choice('vvlrru')}{node}" for node in ids])

    def _change(self, changes: Lines) -> None:
        """No changes, and a transition: etcd lets it into a joint configuration and stops where it
        is applied; we refuse it."""
        how = ""
        if len(changes) == 1 and self.often(0.3):
            how = " v1=true"
        elif changes and self.often(0.4):
            how = f" transition={self.chance.choice(('auto', 'implicit', 'explicit'))}"
        said = f"propose-conf-change {self.likely_leader()}{how}"
        self.say(f"{said}\n{' '.join(changes)}" if changes else said)

    def log_level(self) -> None:
        self.say(f"log-level {self.chance.choice(LEVELS)}")

    def status(self) -> None:
        self.say(f"status {self.likely_leader()}")

    def raft_log(self) -> None:
        self.say(f"raft-log {self.node()}")

    def raft_state(self) -> None:
        self.say("raft-state")

    def odd(self) -> None:
        """What is refused is refused in the same words."""
        self.say(
            self.chance.choice(
                (
                    "speak up",
                    "report-unreachable 1",
                    "log-level loud",
                    "stabilize log-level=loud",
                    "add-nodes 1 voters=(1) index=1",
                    "add-nodes 1 voters=(1) index=5 read-only=never",
                    f"process-ready {self.node()} {self.node()}",
                    f"compact {self.node()} everything",
                )
            )
        )

    def odd_change(self) -> None:
        how = self.chance.choice(("", "", "", " v1=maybe", " v2=true", " transition=slow"))
        what = self.chance.choice(("v", "x1", "vx", "v1  v2", "v18446744073709551616", "v1,v2"))
        self.say(f"propose-conf-change {self.likely_leader()}{how}\n{what}")
