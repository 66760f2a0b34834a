"""The check `etcd-stack`: a Put in a real etcd has the call path that the book draws.

The check runs the commands of the map's goroutine dump as printed, except for their ports.
It also runs the chapters' `terminal` blocks that reproduce a symptom on stock etcd, the procedures
of "Recovering etcd", and the remedies for etcd's open bugs.
"""

import os
import re
import shutil
import tempfile
from functools import partial
from pathlib import Path

from book.checks import etcd_recovery
from book.checks.outcome import Context, Outcome, broken, combined
from book.cluster import members
from book.common import process
from book.common.paths import ROOT
from book.lab.cluster import etcds
from book.lab.conformance import peers
from book.lab.remedies.etcd_bugs import BUGS
from book.lab.remedies.etcd_operator import blocks
from weave.etcd import facts
from weave.pages import rst, terminal

MAP, CHAPTER = "docs/etcd-map.rst", "chapters/front-door.rst"
VERSION = etcds.VERSIONS[-1]
INNERMOST = "node.stepWithWaitOption"
LOOPS = ("node.run", "raftNode.start.func1", "EtcdServer.run", "fifo.run")
FRAME = re.compile(r"^(?:\S+/)?[\w%]+\.(\S+)\([^()]*\)$", re.MULTILINE)


def check(_: Context) -> Outcome:
    if not shutil.which("curl"):
        return Outcome(skipped="curl is not installed")
    try:
        programs = etcds.release(VERSION)
    except peers.Absent as reason:
        return Outcome(skipped=f"no etcd {VERSION}: {reason}")
    with tempfile.TemporaryDirectory() as folder:
        for name, program in programs.items():
            Path(folder, name).symlink_to(program)
        env = {"PATH": folder + os.pathsep + os.environ["PATH"], "TMPDIR": folder}
        run = partial(process.run, cwd=folder, env=env, timeout=120)
        done = run(["bash", "-c", recipe()])
        errors = [
            str(error)
            for page in sorted(ROOT.glob("chapters/*.rst"))
            for block in recipes(page)
            for error in terminal.check(block, lambda command: run(command).output)
        ]
    if errors:
        return broken("\n".join(errors))
    if not done.ok:
        return broken(f"{done.output}\n{MAP}: the commands failed or timed out")
    bugs = etcd_recovery.play_all(programs, blocks(), set(), BUGS)
    return combined([compare(done.output, call_path()), etcd_recovery.check(programs), bugs])


def recipes(page: Path) -> list[rst.Directive]:
    return [block for block in rst.read(page, ROOT).directives if block.name == "terminal"]


def recipe() -> str:
    """Returns the commands of the map's goroutine dump, with unused ports."""
    script = terminal.script(recipes(ROOT / MAP)[0])
    printed = set(terminal.PORT.findall(script))
    unused = dict(zip(printed, members.free_ports(len(printed))))
    return re.sub("|".join(printed), lambda port: str(unused[port[0]]), script)


def call_path() -> list[str]:
    """Returns INNERMOST and its callers in the chapter's walk, in the order of a stack."""
    steps = facts.steps(rst.read(ROOT / CHAPTER, ROOT))
    step = next((each for each in steps if each.function == INNERMOST and each.caller), None)
    path = []
    while step:
        path.append(step.function)
        step = step.caller
    return path


def compare(output: str, path: list[str]) -> Outcome:
    """Checks that the recipe printed a stack that begins with `path`, and the four loops."""
    frames = [re.sub(r"[(*)]", "", name) for name in FRAME.findall(output)]
    errors = [f"{MAP}: the dump lacks the loop {loop}" for loop in LOOPS if loop not in frames]
    if not path or frames[: len(path)] != path:
        errors.append(f"{CHAPTER}: the call path is {path}, but etcd printed {frames}")
    return broken("\n".join([output, *errors])) if errors else Outcome(1, 0, output)
