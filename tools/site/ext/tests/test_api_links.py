"""The links and the list of contents on an API page."""

import re
from functools import partial

from docutils import nodes

from bookext import api_links, reference
from bookext.symbols import Symbol


def links_in(header: str, text: str) -> dict[str, str]:
    paragraph = nodes.paragraph("", text)
    api_links.link_mentions(paragraph, partial(api_links.etcd_url, header))
    assert paragraph.astext() == text
    return {link.astext(): link["refuri"] for link in paragraph.findall(nodes.reference)}


def test_issues_and_files_of_etcd_become_links() -> None:
    found = links_in("raft/rawnode.hpp", "(etcd#14370). etcd: rawnode.go, pkg/wait/wait.go, no.go.")
    assert list(found) == ["etcd#14370", "rawnode.go", "pkg/wait/wait.go"]
    assert found["etcd#14370"].endswith("etcd-io/etcd/issues/14370")
    assert re.search(r"etcd-io/raft/blob/[^/]+/rawnode.go$", found["rawnode.go"])
    assert re.search(r"etcd-io/etcd/blob/[^/]+/pkg/wait/wait.go$", found["pkg/wait/wait.go"])


def test_a_short_file_name_depends_on_the_module() -> None:
    assert "etcd-io/raft/" in api_links.etcd_url("raft/raft.hpp", "raft.go")
    assert api_links.etcd_url("server/server.hpp", "raft.go").endswith("server/etcdserver/raft.go")


def test_a_file_of_kubernetes_is_not_taken_for_one_of_etcd() -> None:
    assert api_links.etcd_url("apiserver/storage.hpp", "pkg/storage/etcd3/store.go") == ""


def test_contents_list_classes_first_and_omit_constructors() -> None:
    def symbol(kind: str, name: str, *members: Symbol) -> Symbol:
        return Symbol(kind, name, name, f"id-{name}", "", members)

    node = symbol("class", "Node", symbol("function", "Node"), symbol("function", "tick"))
    html = api_links.contents([symbol("enum", "Role"), node])
    assert re.findall(r'href="#id-(\w+)"', html) == ["Node", "tick", "Role"]


def test_a_module_page_lists_only_its_own_headers() -> None:
    page = reference.module_page("raft", ["raftpb/size.hpp", "raft/log.hpp"])
    assert page.endswith("\n\n   raft-log\n")
