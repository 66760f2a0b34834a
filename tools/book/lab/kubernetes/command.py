"""`./book kubernetes`: runs the members and the control plane until Ctrl-C."""

import os
import shutil
import signal
import socket
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from book.cluster import members
from book.common import terminal
from book.common.paths import ROOT, shown, typed
from book.common.refusal import Refusal
from book.lab.kubernetes import binaries
from book.lab.kubernetes.control_plane import DEPLOYMENT, ControlPlane
from book.lab.kubernetes.directory import DEFAULT_PORT, PORTS, Directory, member_ports
from book.lab.kubernetes.store import Store, exit_reason
from book.setup import install

MEASURED = ROOT / "chapters" / "measured"


def run(directory: Directory, port: int | None, program: Path | None) -> None:
    _check_program(program)
    with directory.locked(), ExitStack() as stack:
        port = _choose_port(directory, port)
        found = binaries.ensure()
        install.ensure("kubernetes")
        store = Store(program or _build(), directory.path, member_ports(port))
        plane = ControlPlane(found, store, directory.path, port)
        stack.callback(store.kill)  # after a second Ctrl-C
        stack.callback(members.end, store.members)
        stack.callback(plane.kill)
        try:
            _start(directory, port, store, plane)
            _print_instructions(directory, store, plane)
            _supervise(directory, store, plane)
        except KeyboardInterrupt:
            terminal.line()
    terminal.line(f"The cluster has stopped. Its data is in {shown(directory.path)}.")


def record(program: Path | None, save: bool) -> None:
    _check_program(program)
    found = binaries.ensure()
    install.ensure("kubernetes")
    # Imported late, because these modules need the packages that were just installed.
    from book.lab.kubernetes import recorded_run, tables

    program = program or _build()
    folder = Path(tempfile.mkdtemp(prefix="book-kubernetes-"))  # a failure leaves the logs here
    try:
        with terminal.Step("Recording the requests of kube-apiserver"):
            texts = tables.tables(recorded_run.record(found, program, folder))
    except KeyboardInterrupt:
        shutil.rmtree(folder)
        raise
    shutil.rmtree(folder)
    for name, text in texts.items():
        terminal.line(f"\n{text.rstrip()}")
        if save:
            (MEASURED / f"{name}.txt").write_text(text, encoding="utf-8")
    if save:
        terminal.line(f"\nWrote {len(texts)} tables to {shown(MEASURED)}.")


def _check_program(program: Path | None) -> None:
    if program and not (program.is_file() and os.access(program, os.X_OK)):
        raise Refusal(
            f"{shown(program)} is not an executable file", "give --program the path of a raftetcd"
        )


def _build() -> Path:
    with terminal.Step("Building raftetcd") as step:
        return members.unoptimised_program("raftetcd", step.at)


def _choose_port(directory: Directory, requested: int | None) -> int:
    """Returns the cluster's first port. An existing cluster keeps its ports, because the members
    store their peers' addresses."""
    stored = directory.port()
    if stored and requested and requested != stored:
        raise Refusal(
            f"the cluster in {shown(directory.path)} was created with --port {stored}",
            "omit --port, or create another cluster with --dir",
        )
    first = stored or requested or DEFAULT_PORT
    for port in range(first, first + PORTS):
        try:
            socket.create_server(("127.0.0.1", port)).close()
        except OSError as error:
            raise Refusal(
                f"port {port} can't be used: {os.strerror(error.errno or 0)}",
                "free the port, or create another cluster with --dir and --port"
                if stored
                else f"name the first of {PORTS} free ports with --port",
            ) from None
    return first


def _start(directory: Directory, port: int, store: Store, plane: ControlPlane) -> None:
    directory.save_port(port)
    if not directory.deployment.exists():  # the reader may have edited it
        directory.deployment.write_text(DEPLOYMENT, encoding="utf-8")
    for process in (*store.members, *plane.components):
        process.log.unlink(missing_ok=True)
        directory.down_marker(process).unlink(missing_ok=True)
    with terminal.Step("Starting three raftetcd members"):
        store.start()
    with terminal.Step("Starting kube-apiserver"):
        plane.start_apiserver()
    with terminal.Step("Starting kube-controller-manager and kube-scheduler"):
        plane.start_controllers()
    directory.ready_marker.touch()


def _print_instructions(directory: Directory, store: Store, plane: ControlPlane) -> None:
    terminal.line()
    terminal.line(f"Kubernetes is running at {plane.url}   (press Ctrl-C to stop)", "bold")
    terminal.line("In a second terminal, try:")
    terminal.line()
    for example in (
        f"kubectl apply -f {typed(directory.deployment)}",
        "kubectl get pods -o wide",
        "keys /registry/pods/",
        "kill-leader",
        "kubectl scale deployment web --replicas 5",
        "restart",
        "status",
    ):
        terminal.line(f"  {directory.command} {example}")
    terminal.line()
    terminal.line("Pods are scheduled to a fake node and stay Pending, because no kubelet runs.")


def _supervise(directory: Directory, store: Store, plane: ControlPlane) -> None:
    """Kills a member when its MEMBER.down file appears, and restarts the member when that file is
    deleted. Runs until an exception is raised."""
    down: set[str] = set()
    while True:
        for component in plane.components:
            if not component.is_up:
                raise Refusal(exit_reason(component), f"see {shown(component.log)}")
        for member in store.members:
            marker = directory.down_marker(member)
            if member.name in down:
                if not marker.exists():
                    down.remove(member.name)
                    member.start()
                    terminal.line(f"Started {member.name} again.")
            elif marker.exists():
                down.add(member.name)
                member.end(signal.SIGKILL)
                terminal.line(f"Killed {member.name}.")
            elif not member.is_up:
                down.add(member.name)
                marker.touch()
                terminal.warn(f"{exit_reason(member)} — run {directory.command} restart")
        time.sleep(0.1)
