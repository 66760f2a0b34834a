"""Tools that test the Raft node and the servers, rather than the book's pages.

As in the parent package, a module may import only from its own folder and from the folders that
LAYERS lists before it.
"""

LAYERS = {
    "conformance": "random interaction tests, files and peers, compared with etcd's packages",
    "simulation": "simulated clusters under faults: runs seeds and shrinks a failure",
    "traces": "traces of the Raft core, validated by TLC against etcd's TLA+ specification",
    "exploration": "concurrent programs in every interleaving, and the bugs planted in them",
    "mutation": "generated mutants of the C++ code, and the share of them that the tests detect",
    "cluster": "real members on this machine: fault injection, upgrades and migrations",
    "api": "raftetcd compared with real etcd servers: requests, commands, files and test suites",
    "remedies": "the advice of error messages and pages, followed on real servers",
    "kubernetes": "a real Kubernetes control plane on raftetcd: run, recorded and tested",
    "differential": "generated requests in a cluster of etcd and raftetcd, and their shrinking",
}
