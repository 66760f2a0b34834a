"""Every command and mode of `./book`, at its smallest size, with the result that it must give.

The rows of one walkthrough run in order, in an empty folder that has its own practice/.
"""

from book.tests.cli.rows import Row

EXERCISE = "channels/the-other-half"
GET = "curl --silent --show-error --fail --noproxy '*'"
RETRYING_GET = f"{GET} --retry 900 --retry-delay 1"  # while the server sends its notice, status 503
ETCDCTL = "etcdctl --command-timeout 60s --endpoints 127.0.0.1:$CLIENT_PORT"
CLUSTER = "./book cluster --nodes 1 --port $PORT --client-port $CLIENT_PORT"
OWN_RUN = "./book own run --port $PORT --client-port $CLIENT_PORT"
# A new root directory, in which the walkthrough's folder is Gradescope's /autograder.
IN_GRADESCOPE = (
    'bwrap $(for top in /*/; do echo --dev-bind "$top" "$top"; done) --bind . /autograder'
)
NO_GO = r"Go is not installed|needs Go|could not be downloaded"
NO_ETCD = "its Debian package is unavailable|the system's etcd is version"
LINEARIZABLE = "No violation: the clients' history is linearizable"


def compiles(command: str, target: str, skip_if: str = "") -> Row:
    """A long mode, which runs until the syntax of `target` has been checked."""
    prints = rf"The syntax of .*\b{target}\b.* is correct"
    return Row(command, prints, syntax_only=True, last_target=target, skip_if=skip_if)


def unoptimised(command: str, prints: str, *meanwhile: Row, skip_if: str = "") -> Row:
    """A mode that checks the syntax of its optimised programs, and runs unoptimised ones."""
    return Row(command, prints, meanwhile=meanwhile, syntax_only=True, skip_if=skip_if)


LEARNER = (
    Row("./book list", r"\b0 of \d+ solved"),
    Row(f"./book start {EXERCISE}", f"edit +practice/{EXERCISE}/"),
    Row("./book check", "You have not changed the starter yet", status=1),
    Row("./book check --for-editor", "✓ Building the test program for the debugger"),
    Row("echo quit | ./book check --gdb", r"\(gdb\)"),
    Row("./book hint", "Hint 1 of"),
    Row("./book hint --all", "Hint 2 of"),
    Row("./book solution --print", "--- code/csp/"),
    Row(
        "./book watch",
        "waiting for the next save",
        meanwhile=(Row("./book solution", "The solution is in"),),
    ),
    Row("./book check", r"\x1b\[[\d;]+mThe book's solution passes", on_terminal=True),
    Row("./book export work.zip", "in work.zip"),
    Row("./book reset --yes", "has been reset to the starter"),
    Row("rm -r practice && ./book import work.zip", "Imported"),
    Row(f"./book check {EXERCISE}", "The book's solution passes"),
    Row(f"./book grade {EXERCISE} --format junit --out out.xml && cat out.xml", 'failures="0"'),
)
TUTORIAL = (
    Row("./book start evening/store", "edit +practice/evening/"),
    Row("./book check", "✗", status=1),
    Row("./book solution && ./book check", "The book's solution passes"),
    Row("./book start evening/elections && echo // >> practice/evening/store/raft.cpp", "edit"),
    Row("./book start evening/elections --carry-over", "Updated practice/evening/"),
    Row("./book raftcheck --new python raft && ls raft", r"node\.py"),
    Row("./book raftcheck --until store --runs 1 -- python3 raft/node.py", "failure", status=1),
    Row("./book project show", r"persistence .* hours"),
    Row("./book project mark commit raft --seeds 1", r"commit: \d+ of \d+ points", status=1),
)
TEACHER = (
    Row("./book course part-1 term && cat term/course.toml", "channels/"),
    Row(f"""printf '[[exercise]]\\nid = "{EXERCISE}"\\n' | tee course.toml""", EXERCISE),
    Row("./book handout course.toml sheet && ls sheet/pages/chapters", r"channels\.html"),
    Row(f"sheet/check {EXERCISE}", "✗", status=1),
    Row(f"./book start {EXERCISE} && mkdir class && cp -r practice class/bob", "edit"),
    Row(f"./book solution && cp -r practice/{EXERCISE}/code sheet/{EXERCISE}", "The solution is"),
    Row(f"sheet/check {EXERCISE} && cp -r sheet class/ada", "✓"),
    Row(
        "./book grade --submissions class --course course.toml --out marks && cat marks/*.csv",
        r"ada,[1-9].*\nbob,0",
    ),
    Row(
        "printf 'Identifier,Grade,Maximum Grade\\nbob,7,10\\n' > worksheet.csv && "
        "./book grade --submissions class --course course.toml --out marks "
        "--moodle worksheet.csv --overwrite-marks && cat marks/moodle.csv",
        "bob,0,10",
    ),
    Row(
        "./book grade --submissions class --course course.toml --out marks --mark bob=3 && "
        "cat marks/grades.csv",
        "bob,0,0,3,",
    ),
    Row("./book gradescope course.toml grader.zip", "Wrote the autograder"),
    Row("python3 -m zipfile -e grader.zip source && cp -r sheet submission && ls source", "setup"),
    Row(f"{IN_GRADESCOPE} ./book autograder --prepare", "✓ Checking", skip_if="^bwrap:"),
    Row(f"{IN_GRADESCOPE} ./book autograder && cat results/results.json", '"status": "passed"'),
)
EXAMINER = (
    Row("./book exam exam --count 1 && ls exam", r"worth [1-9]\d* points"),
    Row("./book quiz channels && cat questions.txt", r"(?m)^::"),
    Row("./book incidents cases && ls cases", "are in cases"),
)
OWN_TREE = (
    Row("./book own start --essentials", r"[1-9]\d* functions are yours to write"),
    Row("./book own status", "CHANNEL in practice/own"),
    Row("./book own check --all", "✗", status=1),
    Row("./book own give code/csp/channel_core.hpp", "Copied the book's version"),
    Row("echo // mine >>practice/own/code/csp/ring.hpp && ./book own diff", r"ring\.hpp"),
    Row("./book own update", "0 files were added or changed"),
    Row("./book own mark --seeds 1 --baseline CHANNEL --essentials", "earned 0 %", status=1),
    Row("./book own next --anyway", "more functions are yours to write"),
    Row("./book own start short --stage ELECTION --essentials", "functions are yours to write"),
    Row(OWN_RUN, "which you have not written yet: short/code/raft/", status=1),
    Row("./book stage ELECTION finished && cp -r finished/code short", "ELECTION"),
    Row(
        OWN_RUN,
        r"member\d leads term",
        meanwhile=(
            Row(f"{GET} -X POST -H X-Cluster:1 127.0.0.1:$PORT/kill/member1,member2", ""),
            Row(f"{GET} 127.0.0.1:$PORT/state", "killed.*killed"),
        ),
    ),
)
READER = (
    Row(
        "./book read --language zh --port $PORT",
        "Read it at",
        meanwhile=(
            Row(f"{GET} 127.0.0.1:$PORT/chapters/front-door.html", "<h1>.*front door"),
            Row(f"{RETRYING_GET} 127.0.0.1:$PORT/chapters/channels.html", "<h1>.*Channels"),
        ),
    ),
    Row('cp -r "$ROOT/build/site" site && rm -rf site/paper && ls site', r"index\.html"),
    Row("./book pdf --site site --part 6 --language en && head -c5 site/paper/*.pdf", "%PDF-"),
    Row("./book epub --site site --part 6 --language en && head -c60 site/paper/*.epub", r"\+zip"),
)
AUTHOR = (
    Row("./book stage channel tree && ls tree/code/csp", r"channel\.hpp"),
    Row("./book example 8 empty-message --attempt keep-matching", r"apply \[3/t2"),
    Row("./book example leases new-leader --version renew-in-memory", "renewed until 16.0 s"),
    Row("./book example log --attempt none", "choose one of always-replace", status=1),
    Row("./book example log --tree tree", "book stage LOG writes", status=1),
    Row(
        "./book stage log mine && sed -i 's/(committed, last)/(committed, lastIndex())/' "
        "mine/code/raft/log.cpp && ./book example log empty-message --tree mine",
        r"apply \[3/t2.*\n.*This run goes wrong",
        status=1,
    ),
    Row(
        "sed -i 's/if (conflict != 0)/if (last > lastIndex())/' mine/code/raft/log.cpp && "
        "./book example log late-message --tree mine",
        r"must replace the conflicting entries(.*\n)+.* at \S*examples/log\.cpp:\d+",
        status=1,
    ),
    Row(
        "sed -i 's/entries_.drop(id.index + 1)/entries_.drop(entries_[99].index)/' "
        "mine/code/raft/log_unstable.cpp && ./book example log late-message --tree mine",
        r"aborted: .*\n  at mine/code/raft/log_unstable\.cpp:\d+\n",
        status=1,
    ),
    Row(
        "echo mistake >> mine/code/raft/log.cpp && ./book example log --tree mine",
        r"compile:\nmine/code/raft/log\.cpp:\d+",
        status=1,
    ),
    Row("./book scene rendezvous --svg scene.svg && cat scene.svg", "</svg>"),
    Row('cp -v "$ROOT/diagrams/scenarios/asks_first.txt" .', "asks_first"),
    Row("./book scenario asks_first.txt --rewrite --svg run.svg && cat run.svg", "</svg>"),
    Row('./book translate --check "$ROOT/locale/zh_CN/index.po"', "index"),
    # A real move needs etcd's repositories; etcd_source/test_repin.py makes its own.
    Row("git init -q empty && BOOK_ETCD_REPOSITORY=empty ./book repin --etcd v9", "not a tag", 1),
    Row("./book repin --write", "add --etcd, --raft or both", status=2),
    Row("./book test --list", "commands"),
    Row("./book test --deep --plan", "commands"),
    Row("./book test --quick --plan", "lint"),
    Row("./book test --all --shard 1/1 --plan", "arm64"),
    Row('./book test --file "$ROOT/code/base/check_test.cpp"', r"PASSED +\] [1-9]"),
)
CLUSTERS = (
    Row(
        CLUSTER,
        "is process",
        meanwhile=(
            Row(f"{GET} -X PUT -d blue 127.0.0.1:$CLIENT_PORT/kv/color -w '%{{http_code}}'", "20"),
            Row(f"{GET} 127.0.0.1:$PORT/state", "leader"),
        ),
    ),
    unoptimised(
        f"{CLUSTER} --optimised",
        "is process",
        Row(f"{GET} 127.0.0.1:$CLIENT_PORT/kv/color", "blue"),
    ),
    Row(
        f"{CLUSTER} --etcd",
        "is process",
        meanwhile=(Row(f"{ETCDCTL} put color red && {ETCDCTL} get color", "color\nred"),),
    ),
    Row("./book shell front-door", "has no server of its own", status=1),
    Row("./book shell", "needs a terminal", status=1),
    Row(
        "echo 'etcdctl put color red; exit' | script -qec './book shell --members 1' /dev/null",
        r"\bOK\b",
    ),
    Row(
        "echo 'log a ersion; exit' | script -qec './book shell --join-etcd --members 1' /dev/null",
        "etcd Version|etcd-version",
        skip_if="stock etcd is unavailable",
    ),
    compiles("./book cluster --migrate 3.4 --optimised", "raftetcd", NO_ETCD),
)
KUBERNETES = (
    Row(
        "./book kubernetes --port $PORT",
        "Kubernetes is running",
        skip_if="micromamba",
        meanwhile=(
            Row("./book kubernetes kubectl create configmap color", "created"),
            Row("./book kubernetes keys /registry/configmaps/default/", "default/color"),
            Row("./book kubernetes status", "follower"),
            Row("./book kubernetes kill-leader", "is the leader of term"),
            Row("./book kubernetes restart", "has caught up"),
        ),
    ),
    compiles("./book kubernetes record", "raftetcd"),
)
SIMULATE = (
    unoptimised("./book simulate 1..3", r"3 simulated, [1-9][\d,]* entries committed"),
    unoptimised("./book simulate 1..2 --json >totals && ./book simulate --total totals", "2 seeds"),
    unoptimised("./book simulate 1 --trace trace && cat trace", "BecomeLeader"),
)
ENDURE = (
    unoptimised("./book endure --minutes 0", LINEARIZABLE),
    compiles("./book endure --raftetcd", "raftetcd"),
    compiles("./book endure --robustness", "raftetcd"),
    compiles("./book endure --etcd", "raftkv"),
    compiles("./book endure --mixed 3.4", "raftetcd", NO_ETCD),
)
CONFORMANCE = (
    compiles("./book conformance --e2e", "raftetcd"),
    compiles("./book conformance --api", "replay", NO_ETCD),
    Row("./book conformance --count 3", "3 are the same, 0 differ", skip_if=NO_GO),
    compiles("./book conformance --mixed 3.4", "raftetcd", NO_ETCD),
)
TRACES = (
    Row("./book traces 1 --lines 20", r"Accepted events: [1-9]", skip_if=f"{NO_GO}|Maven"),
    compiles("./book traces --bugs", "late_append"),
)
MUTANTS = (
    Row("./book mutants --table", r"wal +\d+"),
    Row("./book mutants --list --survivors", "code/", skip_if="tree-sitter"),
    Row("./book mutants --list --explained --seed 999 --module wal --count 1", "code/wal/"),
)
BENCH = (
    compiles("./book bench", "raft_bench"),
    compiles("./book bench database", "database"),
    compiles("./book bench api", "load"),
    compiles("./book bench streams", "streamload"),
)

WALKTHROUGHS = {
    "learner": LEARNER,
    "tutorial": TUTORIAL,
    "teacher": TEACHER,
    "examiner": EXAMINER,
    "own": OWN_TREE,
    "reader": READER,
    "author": AUTHOR,
    "cluster": CLUSTERS,
    "kubernetes": KUBERNETES,
    "simulate": SIMULATE,
    "endure": ENDURE,
    "explore": (unoptimised("./book explore --preemptions 0", r"all +[1-9]"),),
    "conformance": CONFORMANCE,
    "traces": TRACES,
    "core_bugs": (compiles("./book bugs", "raft_test"),),
    "disk_bugs": (compiles("./book bugs --disk", "server_test"),),
    "thread_bugs": (compiles("./book bugs --threads", "explore_test"),),
    "mutants": MUTANTS,
    "bench": BENCH,
    "package": (compiles("./book package", "all"),),
}

# The switches that have no row, each with the reason.
WITHOUT_ROW = {
    "--rewrite": "changes committed files",
    "--save": "changes committed files",
    "--record-costs": "changes committed files",
    "--restart": "discards the results of the running checks",
    "--serve": "is the default; the complete site's check runs --no-serve",
    "--no-sandbox": "lets mutants damage this machine",
    "--try": "needs the real packages; the workflow `book` runs it for each release",
}
