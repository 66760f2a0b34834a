"""A made-up Go program with the names of etcd's write path, and its record of names.

In the texts, `[[KIND NAME]]` declares a name, `[[NAME]]` uses it, and `[[NAME=]]` assigns to it.
"""

import re
from pathlib import Path

from weave.etcd import files, links, names

MARK = re.compile(r"\[\[(?:([\w-]+) )?([\w.]+)(=?)\]\]")
GAP = "\t// A made-up comment, which moves the next lines out of the window.\n" * 40
READERS = "".join(f"func [[function read{n}]]() {{ _ = r.[[node.lead]] }}\n" for n in range(8))
SOURCE = {
    "node.go": f"""package raft

type [[type Node]] interface {{
\t[[interface-method Node.Propose]](data []byte) error
}}

type [[type node]] struct {{
\t[[field node.propc]] chan [[Message]]
\t[[field node.lead]]  int
}}

func (n *[[node]]) [[method node.stepWithWaitOption]](m [[Message]], wait struct{{}}) error {{
\tch := n.[[node.propc]]
\tlog("你好\t<b>", m.[[Message.GetType]]() == [[MsgProp]], n.[[node.lead]])
\tch <- m
\treturn nil
}}

{READERS}
func (n *[[node]]) [[method node.run]]() {{
{GAP}\tn.[[node.lead=]] = 1
\tpropc := n.[[node.propc]]
\tselect {{
\tcase pm := <-propc:
\t}}
{GAP}}}

func (n *[[node]]) [[method node.Propose]](data []byte) error {{
\treturn n.[[node.stepWait]]([[Message]]{{}})
}}

func (n *[[node]]) [[method node.stepWait]](m [[Message]]) error {{ return n.[[node.stepWithWaitOption]](m, struct{{}}{{}}) }}
""",  # noqa: E501
    "raftpb/raft.pb.go": """package raftpb

const [[constant MessageType_MsgProp]] = 2
const [[constant MsgProp]] = [[MessageType_MsgProp]]

type [[type Message]] struct {
\t[[field Message.Type]] int
}

func (m *Message) [[method Message.GetType]]() int { return m.Type }
""",
    "server/etcdserver/v3_server.go": f"""package etcdserver

func (s *EtcdServer) [[method EtcdServer.Put]]() error {{
\treturn s.[[EtcdServer.raftRequest]]()
}}

func (s *EtcdServer) [[method EtcdServer.raftRequest]]() error {{
\treturn s.[[EtcdServer.processInternalRaftRequestOnce]]()
}}

func (s *EtcdServer) [[method EtcdServer.processInternalRaftRequestOnce]]() error {{
{GAP}\treturn s.r.[[Node.Propose]](nil)
{GAP}}}
""",
    "server/etcdserver/raft.go": f"""package etcdserver

func (r *raftNode) [[method raftNode.start]]() {{
{GAP}\tr.storage.[[Storage.Save]]()
{GAP}}}
""",
    "server/storage/storage.go": """package storage

type [[type Storage]] interface {
\t[[interface-method Storage.Save]]() error
}

func (st *storage) [[method storage.Save]]() error {
\treturn st.w.[[WAL.Save]]()
}
""",
    "server/storage/wal/wal.go": f"""package wal

func (w *WAL) [[method WAL.sync]]() error {{
\treturn nil
}}

func (w *WAL) [[method WAL.Save]]() error {{
{GAP}\treturn w.[[WAL.sync]]()
}}
""",
}
STANDS_FOR = {"MsgProp": "MessageType_MsgProp", "Message.GetType": "Message.Type"}
IMPLEMENTATIONS = {"Node.Propose": "node.Propose", "Storage.Save": "storage.Save"}


def plain(text: str) -> str:
    return MARK.sub(lambda mark: mark[2].rpartition(".")[2], text)


def _record() -> names.Names:
    declared, used = {}, []
    for path, text in SOURCE.items():
        ends = {one.name: one.last for one in files.File(path, plain(text)).declarations()}
        for number, line in enumerate(text.split("\n"), 1):
            for mark in MARK.finditer(line):
                kind, name, assigns = mark.groups()
                place = number, len(plain(line[: mark.start()]))
                last = ends.get(name, number)
                if kind:
                    shown = last if kind == "type" else number
                    declared[name] = names.Declaration(kind, name, path, "-", *place, last, shown)
                else:
                    used.append((path, *place, name, bool(assigns)))
    for name, target in STANDS_FOR.items():
        declared[name].stands_for = declared[target]
    for name, method in IMPLEMENTATIONS.items():
        declared[name].implementations.append(declared[method])
    uses = (names.Use(*place, declared[name], assigns) for *place, name, assigns in used)
    return names.Names(declared.values(), uses)


RECORD = _record()


def checkout(root: Path, path: str) -> Path:
    """Returns where a small book's cache has a file."""
    commit = links.PINNED[links.Link(path).repository].commit
    return root / "cache/raft-step-by-step/etcd-source" / commit / path


def write(root: Path) -> None:
    for path, text in SOURCE.items():
        checkout(root, path).parent.mkdir(parents=True, exist_ok=True)
        checkout(root, path).write_text(plain(text), "utf-8")
    names.record(root, RECORD)
