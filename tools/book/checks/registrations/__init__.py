"""Registers the checks that `--quick` does not consider, in one module for each subject. A check
runs only in `--all`, unless `depth=Depth.DEEP` puts it on the list of CI."""

from book.checks import animation, style
from book.checks.outcome import Check
from book.checks.registrations import etcd, node, servers, site, teaching, tester, tools


def checks(stages: list[str], exercises: tuple[str, ...]) -> list[Check]:
    return [
        *tools.of_tools(exercises),
        *tools.of_own_clusters(),
        *style.checks(deep=True),
        *node.of_the_node(stages),
        *servers.of_members(),
        *servers.of_the_api(),
        *etcd.among_etcds(),
        *etcd.generated_requests(),
        *etcd.under_kubernetes(),
        *etcd.beside_etcd(),
        *node.of_the_tests(),
        *tester.of_raftcheck(),
        *animation.checks(),
        *site.in_webassembly(exercises),
        *teaching.of_teaching(),
        *site.of_pages(),
    ]
