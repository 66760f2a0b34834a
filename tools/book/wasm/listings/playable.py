"""Selects the tests whose run a page may play when they fail: see recorded_run.cpp."""

import re
from collections.abc import Iterable

CLUSTER = "code/raft/cluster_test.hpp"
# These calls give a node a message, or take its messages, without the recorder's knowledge.
BYPASS = re.compile(r"(?:\.|->)(?:step|write|msgs|msgsAfterAppend)\(")
# A function or class at the left margin, with its name.
DEFINITION = re.compile(
    r"^(?:(?:class|struct) (\w+)|\w[^\n(=]* (\w+)\()[^;]*?\{$.*?^\}", re.MULTILINE | re.DOTALL
)


def is_playable(test: str, sources: Iterable[str]) -> bool:
    """Returns whether a test uses a Cluster, and never bypasses it. `test` is the test's text, and
    `sources` are the texts that define its helpers and its fixture."""
    helpers = [found for source in sources for found in DEFINITION.finditer(source)]
    reached = [test]
    for text in reached:  # the list grows
        names = set(re.findall(r"(?<!\.)\b\w+", re.sub(r'"[^"\n]*"|//.*', "", text)))
        reached += [h[0] for h in helpers if (h[1] or h[2]) in names and h[0] not in reached]
    code = "\n".join(reached)
    return bool(re.search(r"\bCluster\b", code)) and not BYPASS.search(code)
