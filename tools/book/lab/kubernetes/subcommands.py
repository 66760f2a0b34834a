"""The subcommands of `./book kubernetes` that act on a running cluster."""

from collections.abc import Sequence
from pathlib import Path

from book.common import process, terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.lab.kubernetes import binaries
from book.lab.kubernetes.control_plane import kubeconfig_in
from book.lab.kubernetes.directory import Directory, member_ports
from book.lab.kubernetes.store import SIZE, Store, is_leader, wait_for


def _store(directory: Directory) -> Store:
    """Returns a Store for use as a client. The running `./book kubernetes` owns the processes."""
    return Store(Path("raftetcd"), directory.path, member_ports(directory.running_port()))


def _require_quorum(directory: Directory, store: Store) -> None:
    up = sum(not directory.down_marker(member).exists() for member in store.members)
    if up <= SIZE // 2:
        raise Refusal(
            f"the cluster has no leader, because {SIZE - up} of its {SIZE} members are down",
            f"run {directory.command} restart",
        )


def kubectl(directory: Directory, arguments: Sequence[str]) -> int:
    """Runs kubectl without the user's kubeconfig, preferences and cache in ~/.kube."""
    directory.running_port()
    environment = {
        "KUBECONFIG": str(kubeconfig_in(directory.path)),
        "KUBECACHEDIR": str(directory.path / "kubectl-cache"),
        "KUBERC": "off",
    }
    program = binaries.ensure(terminal.Aside).kubectl
    return process.hand_over([program, *arguments], Path.cwd(), environment)


def keys(directory: Directory, prefix: str) -> None:
    store = _store(directory)
    _require_quorum(directory, store)
    revision, records = store.keys(prefix)
    rows = [["create", "mod", "version", "bytes", "lease", "key"]]
    for record in records:
        lease = f"{int(record['lease']):x}" if "lease" in record else "-"
        revisions = [record[name] for name in ("create_revision", "mod_revision", "version")]
        key = record["key"].decode(errors="replace")
        rows.append([*revisions, str(len(record["value"])), lease, key])
    for line in aligned(rows, left=(4, 5)) if records else ():
        terminal.line(line)
    count = "1 key starts" if len(records) == 1 else f"{len(records)} keys start"
    terminal.line(f'{count} with "{prefix}" at revision {revision}.')


def status(directory: Directory) -> None:
    store = _store(directory)
    rows = [["member", "client URL", "role", "term", "revision"]]
    for member in store.members:
        if found := store.status(member):
            role = (
                "leader" if is_leader(found) else "follower" if "leader" in found else "no leader"
            )
            state = [role, found["raftTerm"], found["header"]["revision"]]
        else:
            state = ["down", "-", "-"]
        rows.append([member.name, member.client, *state])
    for line in aligned(rows, left=(0, 1, 2)):
        terminal.line(line)


def kill_leader(directory: Directory) -> None:
    store = _store(directory)
    _require_quorum(directory, store)
    leader, term = store.await_leader()
    directory.down_marker(leader).touch()
    wait_for(lambda: not store.status(leader), f"{leader.name} to be killed")
    terminal.line(f"Killed {leader.name}, the leader of term {term}, with SIGKILL.")
    try:
        _require_quorum(directory, store)
    except Refusal:
        terminal.line(f"One member is not a quorum. To continue, run {directory.command} restart")
        return
    leader, term = store.await_leader()
    terminal.line(f"{leader.name} is the leader of term {term}.")


def restart(directory: Directory) -> None:
    store = _store(directory)
    down = [member for member in store.members if directory.down_marker(member).exists()]
    if not down:
        terminal.line("All members are already running.")
    for member in down:
        directory.down_marker(member).unlink(missing_ok=True)

    def have_caught_up() -> bool:
        directory.running_port()
        for member in down:
            if directory.down_marker(member).exists():
                raise Refusal(f"{member.name} has exited again", f"see {shown(member.log)}")
        return all(map(store.serves, down))

    wait_for(have_caught_up, "the members to catch up")
    for member in down:
        terminal.line(f"{member.name} is running again and has caught up.")
