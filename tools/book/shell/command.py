"""Builds the server, starts its members, and opens the Bash."""

import os
import secrets
import shutil
import signal
import socketserver
import subprocess
import threading
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from book.cluster import members, stock_etcd
from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.own import cluster as own_cluster
from book.own import folder as own_folder
from book.own.run_tests import Mirror
from book.setup import install
from book.shell import cleanup
from book.shell.words import Cluster
from weave import story
from weave.pages.shell import NAMES, Launch, server_of

HERE = Path(__file__).parent
# Any other variable could name a start-up file, a function, a proxy or another cluster.
KEPT_VARIABLES = ("PATH", "TERM", "TERMINFO", "TZ", "LD_LIBRARY_PATH", "USER")


def run(launch: Launch, tree: Path | None, program: Path | None) -> None:
    book = story.load()
    if launch.chapter:
        launch = replace(launch, chapter=book.chapter(launch.chapter).slug)
    own = own_folder.find(tree) if tree else None
    stage = own.stage if own else launch.stage(book)
    if not (name := server_of(book, stage)):
        where = f"the stage {stage}" if own else f"the chapter {launch.chapter}"
        raise Refusal(f"{where} has no server of its own", "./book shell runs the finished server")
    if own and launch.chapter and stage.number < launch.stage(book).number:
        message = f"{shown(own.path)} is at {stage}, before the chapter {launch.chapter}"
        raise Refusal(message, "advance it with ./book own next, or omit the chapter")
    if launch.join_etcd and name == "raftkv":
        raise Refusal("raftkv cannot join an etcd", "omit --join-etcd")
    if program and not (program.is_file() and os.access(program, os.X_OK)):
        raise Refusal(f"{program} is not a program", "name a built server, or omit --program")
    if not (os.isatty(0) and os.isatty(1)):
        raise Refusal("the shell needs a terminal", "for a script, use ./book cluster")
    install.ensure("shell")
    if not program:
        with terminal.Step(f"Building {name}") as step:
            if own:
                program = own_cluster.build(Mirror(own), step.at, name)
            else:
                program = members.unoptimised_program(name, step.at, stage.name)
    first = program = program.resolve()
    if launch.join_etcd or name == "raftwitness":
        if not (found := stock_etcd.programs()):
            raise Refusal("stock etcd is unavailable", "put etcd and etcdctl on your PATH")
        first = Path(found[0])
    names = [*NAMES[: launch.members], "witness"] if name == "raftwitness" else list(NAMES)
    launcher = os.getpid()
    with cleanup.scratch() as folder:
        _isolate(folder)
        cluster = Cluster(names, launch.members, first, program, folder / "data", launch.flags)
        cluster.begin()
        terminal.line(launch.banner)
        _open_bash(cluster, launch.prompt, folder, launcher)


def _isolate(folder: Path) -> None:
    """Replaces the environment, which the members and Bash inherit."""
    kept = {name: os.environ[name] for name in KEPT_VARIABLES if name in os.environ}
    os.environ.clear()
    os.environ.update(kept, HOME=str(folder), CURL_HOME=str(folder), LC_ALL="C.UTF-8")
    (folder / ".curlrc").write_text("no-progress-meter\n", encoding="utf-8")
    (folder / ".bin").mkdir()
    if etcdctl := shutil.which("etcdctl"):
        os.environ["BOOK_ETCDCTL"] = str(Path(etcdctl).absolute())
        (folder / ".bin" / "etcdctl").symlink_to(HERE / "etcdctl")
    os.environ["PATH"] = f"{folder / '.bin'}:{os.environ.get('PATH', os.defpath)}"


def _open_bash(cluster: Cluster, prompt: str, folder: Path, launcher: int) -> None:
    key = secrets.token_hex()  # other users of this machine can reach the port too

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            given, *words = self.rfile.readline().decode(errors="replace").split("\0")
            if given == key:
                with suppress(OSError):  # the reader has pressed Ctrl-C
                    self.wfile.write(cluster.reply(*words[:-1]).encode())

    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    env = os.environ | {
        "PS1": prompt,
        # Unlike --rcfile, this also skips the system's bashrc.
        "PROMPT_COMMAND": '. "$BOOK_WORDS"',
        "BOOK_WORDS": str(HERE / "words.bash"),
        "BOOK_PORT": str(server.server_address[1]),
        "BOOK_KEY": key,
        "ETCDCTL_ENDPOINTS": cluster.members["a"].client,
    }
    for name, member in cluster.members.items():
        env |= {f"client_{name}": member.client, f"peer_{name}": member.peer}
    bash = subprocess.Popen(["bash", "--norc", "-i"], cwd=folder, env=env)
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    os.setpgid(0, 0)  # so that `kill -9 %1` of the launcher spares this process
    try:
        bash.wait()
    finally:
        # SIGHUP lets Bash restore the terminal's settings. If the launcher has died, Bash would
        # thereby take the terminal away from the reader's own shell.
        if os.getppid() == launcher:
            bash.send_signal(signal.SIGHUP)
            with suppress(subprocess.TimeoutExpired):
                bash.wait(2)
