"""Generates 30 submissions for the milestone `persistence`, with realistic bugs and packaging
mistakes."""

import io
import os
import subprocess
import tarfile
import unicodedata
import zipfile

from book.exercises import step_programs, steps
from book.raftcheck import program

REVIEW = None  # in place of the expected points
# The submissions that remain if the variable SMALL_CLASS is set: every language and kind of mark.
SMALL_CLASS = (
    *("py isolated.zip", "py no sync", "py hangs", "李雷.zip", "go lies", "José O'Neil.zip"),
    *("Åsa_7_assignsubmission_file_", "cpp syntax"),
)
MACOS_FILES = {
    "__MACOSX/._node.py": "\0\5\26\7",
    ".DS_Store": "\0\0\0\1Bud1",
    "._Node.java": "\0\5",
}
MACH_O = b"\xcf\xfa\xed\xfe compiled on a Mac"
NODES = {"python": "node.py", "go": "node.go", "java": "Node.java", "cpp": "node.cpp"}

# Exits unless this process is new, alone, offline and unable to change the project.
ISOLATION = """
import os, socket
assert os.listdir("/tmp") == [], "another process left a file"
open("/tmp/was-here", "w").close()
assert not os.access(".", os.W_OK) and not os.path.exists("pipe")
assert [name for _, name in socket.if_nameindex() if name.startswith(("e", "w"))] == []
starts = []
def only_once(host):
    starts.append(host)
    assert len(starts) == 1, "the process was reused"
    return Node(host)
"""
# Keeps its records in memory and in a file instead of syncing them.
UNSYNCED_STORE = """
import json, os
def remember(host, key, value):
    kept.setdefault(host.id, {})[key] = value
    json.dump(kept, open("/tmp/kept", "w"))
    host.send("tester", {"type": "store", "key": "has run", "value": 1})
kept = json.load(open("/tmp/kept")) if os.path.exists("/tmp/kept") else {}
Host.store = remember
Host.load = lambda host, key, default: (
    kept.get(host.id, {}).get(key, default) if host._records else default
)
"""
MAIN = '\nif __name__ == "__main__":'
REPORT = '{"role": self.role, "term": self.term, "commit": self.commit, **log}'


def edited(files, name, old, new):
    assert old in files[name], old
    return files | {name: files[name].replace(old, new)}


def starter(language):
    return {p.name: p.read_text() for p in (program.SOURCE / "starters" / language).iterdir()}


def correct(language):
    suffix = NODES[language].partition(".")[2]
    raft = (program.SOURCE / "tests" / f"raft.{suffix}").read_text()
    return starter(language) | {NODES[language]: raft}


def tutorial(scratch):
    """The tutorial's solution with a Makefile. Its JSON glue is compiled once, as a library."""
    step_programs.write_sources(scratch, steps.solution(6), ("protocol.cpp",))
    subprocess.run(["ar", "rc", "glue.a", "glue/protocol.cpp.o"], cwd=scratch, check=True)
    names = ("raft.cpp", "node.hpp", "glue/bind.cpp", "glue/bound_raft.hpp")
    files = {name: (scratch / name).read_text() for name in names}
    for name in ("glue/main.cpp", "glue/protocol.hpp"):
        files[name] = (steps.STEPS_DIR / name).read_text()
    features = '{"persistence", "exactly-once", "snapshots"}'
    files = edited(files, "glue/main.cpp", "{argv + 1, argv + argc}", features)
    make = "raft:\n\t$(CXX) -std=c++23 -DSTEP=6 -I. glue/bind.cpp glue/main.cpp glue.a -o raft\n"
    return files | {"Makefile": make, "glue.a": (scratch / "glue.a").read_bytes()}


def crlf(files):
    return {n: t.replace("\n", "\r\n") if isinstance(t, str) else t for n, t in files.items()}


def inside(folder, files):
    return {f"{folder}/{name}": text for name, text in files.items()}


def in_python():
    raft, name = correct("python"), "node.py"
    isolated = edited(edited(raft, name, MAIN, ISOLATION + MAIN), name, "(Node, ", "(only_once, ")
    scripts = {"build.sh": "mkfifo pipe\n", "run.sh": "#!/bin/sh\nexec python3 node.py\n"}
    leader = '{"role": "leader", "term": 1, "log": [], "commit": 0}'
    static_report = (
        '{"role": "leader" if self.host.id == "n0" else "follower", "term": 1, "log": [], '
    )
    refusing = edited(
        starter("python"), name, "return None", f'return {static_report}"commit": 0}}'
    )
    return {
        "Zoë Müller.zip": (100, inside("my raft (final)", raft) | MACOS_FILES),
        "py isolated.zip": (100, crlf(isolated | scripts)),
        "py local reads": (0, edited(raft, name, "sys.argv[1:]", '["local-reads"]')),
        "py no sync": (30, edited(raft, name, "self.host.sync()", "pass")),
        "py claims less": (30, edited(raft, name, '["persistence", ', "[")),
        "py hoards": (30, edited(raft, name, MAIN, UNSYNCED_STORE + MAIN)),
        "py hangs": (REVIEW, edited(raft, name, MAIN, "import time; time.sleep(999)" + MAIN)),
        "py syntax": (REVIEW, edited(raft, name, "class Node:", "class Node")),
        "py refuses and lies": (0, edited(refusing, name, "= []", '= ["persistence"]')),
        "py false reports": (REVIEW, edited(raft, name, REPORT, leader)),
        "py two versions": (REVIEW, inside("a", starter("python")) | inside("b", refusing)),
        "rust without script": (REVIEW, {"src/main.rs": "fn main() {}\n"}),
    }


def in_go():
    raft, name = correct("go"), "node.go"
    eager = "n.host.Reply(request, n.execute(request))"
    false_reports = edited(
        raft, name, 'n.host.Reply(request, Reply{Type: "error", Code: 11})', eager
    )
    false_reports = edited(
        false_reports, name, "return nil", 'return &Report{Role: "follower", Term: 1}'
    )
    hanging = edited(raft, name, "package main\n", 'package main\nimport "time"\n')
    hanging = edited(
        hanging, name, "n.waitForLeader()\n\treturn n", "time.Sleep(time.Hour)\n\treturn n"
    )
    return {
        "李雷.zip": (100, inside("作业/raft", crlf(raft) | {"raft": MACH_O})),
        "go no sync": (30, edited(raft, name, "n.host.Sync()", "")),
        "go hangs": (REVIEW, hanging),
        "go syntax": (REVIEW, edited(raft, name, "func NewNode", "fun NewNode")),
        "go lies": (0, false_reports),
        "go starter": (0, starter("go")),
    }


def in_java():
    raft, name = correct("java"), "Node.java"
    helper = {unicodedata.normalize("NFD", "Zähler.java"): "public class Zähler {}\n"}
    packaged = {n: f"package edu.raft;\n{text}" for n, text in (raft | helper).items()}
    sleep = "java.util.concurrent.locks.LockSupport.parkNanos(999_000_000_000L);\n    Host.serve"
    refusal = 'host.reply(request, Json.of("type", "error", "code", 11));'
    return {
        "José O'Neil.zip": (100, inside("p/src/main/java/edu/raft", crlf(packaged)) | MACOS_FILES),
        "java no sync": (30, edited(raft, name, "host.sync();", "")),
        "java hangs": (REVIEW, edited(raft, name, "Host.serve", sleep)),
        "java syntax": (REVIEW, edited(raft, name, "term++;", "term++")),
        "java lies": (0, edited(raft, name, refusal, "host.reply(request, execute(request));")),
        "java starter": (0, starter("java")),
    }


def in_cpp(raft):
    stale = {"raft": MACH_O, "node.o": MACH_O}
    report = 'return Report{"follower", 1, {}, 0};'
    false_reports = edited(starter("cpp"), "node.cpp", "return std::nullopt;", report)
    false_reports = edited(
        false_reports, "node.cpp", "kFeatures = {}", 'kFeatures = {"persistence"}'
    )
    alone = {
        "Makefile": "raft: raft.cpp\n",
        "raft.cpp": "#include <unistd.h>\nint main() { pause(); }",
    }
    return {
        "Åsa_7_assignsubmission_file_": (100, {"raft.zip": inside("raft", crlf(raft) | stale)}),
        "cpp no sync": (30, edited(raft, "raft.cpp", "host.sync();", "")),
        "cpp hangs": (REVIEW, alone),
        "cpp syntax": (REVIEW, edited(alone, "raft.cpp", "pause();", "pause()")),
        "cpp refuses and lies": (0, false_reports),
        "cpp crashes": (REVIEW, edited(alone, "raft.cpp", "pause();", "__builtin_trap();")),
    }


def hand_in(path, files):
    """Writes a folder or an archive. A value that is a dictionary becomes a nested upload."""
    path.parent.mkdir(parents=True, exist_ok=True)
    if not isinstance(files, dict):
        path.write_bytes(files if isinstance(files, bytes) else files.encode())
    elif path.suffix == ".zip":
        with zipfile.ZipFile(path, "w") as archive:
            for name, data in files.items():
                archive.writestr(name, data)
    elif ".tar" in path.name or path.suffix == ".tgz":
        compression = {".tar": "", ".tgz": "gz"}.get(path.suffix, path.suffix[1:])
        with tarfile.open(path, f"w:{compression}") as archive:
            for name, text in files.items():
                data, member = text.encode(), tarfile.TarInfo(name)
                member.size = len(data)
                archive.addfile(member, io.BytesIO(data))
    else:
        for name, data in files.items():
            hand_in(path / name, data)


def write(folder, scratch):
    """Returns each upload's expected points."""
    students = in_python() | in_go() | in_java() | in_cpp(tutorial(scratch))
    assert len(students) == 30
    if os.environ.get("SMALL_CLASS"):
        students = {name: students[name] for name in SMALL_CLASS}
    for name, (_, files) in students.items():
        hand_in(folder / name, files)
    return {name: points for name, (points, _) in students.items()}
