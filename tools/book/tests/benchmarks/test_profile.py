"""The benchmark `profile`: folding perf's samples, the counters, the table and the figures."""

import json
from collections import Counter

import pytest

from book.benchmarks import command, profile, profile_figures, stacks, sweep
from book.common import process
from book.common.paths import RECORDINGS, ROOT
from book.common.refusal import Refusal
from weave.pages import measured

PROGRAM, LIBC, KERNEL = "/opt/a b/raftetcd", "/lib/libc.so.6", "[kernel.kallsyms]"
ROLES = {7: "leader", 8: "followers"}
RUN = ("server::Server::run", PROGRAM)
SYNC = ("wal::Wal::sync", PROGRAM)


def sample(thread, *frames):
    """Formats frames, given from the outermost on, as `perf script` does."""
    lines = (f"\t   4f2a {symbol} ({file})\n" for symbol, file in reversed(frames))
    return f"{thread} \n{''.join(lines)}\n"


def folded(*samples):
    return stacks.to_text(stacks.fold("".join(samples), ROLES, "raftetcd")).splitlines()


@pytest.mark.parametrize(
    ("symbol", "name"),
    [
        ("fs::(anonymous namespace)::File::sync", "fs::File::sync"),
        ("server::Server::begin()::{lambda()#1}::operator()", ""),
        ("csp::select<csp::RecvCase<std::function<void ()>, a::b()::$_1> >", "csp::select"),
        ("raft::Raft::step.constprop.0", "raft::Raft::step"),
        ("base::text[abi:cxx11]", "base::text"),
        ("raft::Ready::~Ready", "raft::Ready::~Ready"),
        ("mvcc::TreeIndex::operator[]", "mvcc::TreeIndex::operator[]"),
    ],
)
def test_names_lose_their_arguments_and_suffixes(symbol, name):
    assert stacks.short_name(symbol) == name


def test_a_stack_keeps_our_functions_and_ends_with_the_system_call():
    start = [("clone3", LIBC), ("std::thread::_State_impl<a::b>::_M_run", PROGRAM)]
    kernel = [("fdatasync", LIBC), ("__x64_sys_fdatasync", KERNEL), ("ext4_sync_file", KERNEL)]
    assert folded(*[sample("7/70", *start, RUN, SYNC, *kernel)] * 2) == [
        "leader;Ready thread;server::Server::run;wal::Wal::sync;kernel: fdatasync 2"
    ]


@pytest.mark.parametrize("entry", ["__arm64_sys_", "__se_sys_", "__do_sys_", "ksys_"])
def test_a_system_call_is_named_by_the_first_of_its_wrappers_that_has_a_frame(entry):
    kernel = [(name, KERNEL) for name in ("x64_sys_call", f"{entry}write", "ksys_other")]
    assert folded(sample("7/70", RUN, *kernel)) == [
        "leader;Ready thread;server::Server::run;kernel: write 1"
    ]


def test_a_truncated_stack_stays_with_its_thread():
    assert folded(
        sample("8/80", RUN),
        sample("8/80", ("_int_malloc", LIBC)),
        sample("8/81", ("asm_exc_page_fault", KERNEL)),
    ) == [
        "followers;Ready thread;library: malloc 1",
        "followers;Ready thread;server::Server::run 1",
        "followers;other threads;kernel: other 1",
    ]


def test_a_rare_function_counts_as_its_caller_but_keeps_its_leaf():
    rare = sample("7/70", RUN, SYNC, ("__x64_sys_futex", KERNEL))
    assert folded(sample("7/70", RUN) * 300, rare) == [
        "leader;Ready thread;server::Server::run 300",
        "leader;Ready thread;server::Server::run;kernel: futex 1",
    ]


def test_a_profile_without_stacks_is_rejected():
    with pytest.raises(Refusal, match="no call stacks"):
        folded("7/70 \n\n")


def test_a_missing_perf_ends_this_benchmark_but_not_a_run_of_all(monkeypatch):
    monkeypatch.setattr(stacks.shutil, "which", lambda name: None)
    with pytest.raises(Refusal, match="perf is not installed — apt-get install linux-perf$"):
        command.run("profile", save=False)
    assert command.chosen(None) == [name for name in command.SUITES if name != "profile"]
    assert command.chosen("puts") == ["puts"]


def test_a_perf_without_permission_gives_one_line(monkeypatch):
    monkeypatch.setattr(stacks.shutil, "which", lambda name: name)
    monkeypatch.setattr(process, "run", lambda *_, **__: process.Done(255, "Error:\nAccess", 0))
    with pytest.raises(Refusal, match=r"^perf is not permitted .*perf_event_paranoid.*$"):
        stacks.require_perf()


def test_a_histogram_is_summed_over_the_series_with_the_label():
    metrics = (
        'h_sum{a="x",t="Put"} 1.5\nh_sum{t="Put"} 5e-1\nh_sum{t="Get"} 9\nh_count{t="Put"} 4\n'
    )
    assert sweep.histogram_totals(metrics, "h", 't="Put"') == (2, 4)
    with pytest.raises(Refusal, match="does not report the metric g_sum"):
        sweep.histogram_totals(metrics, "g")


def test_a_point_describes_only_the_time_between_two_readings():
    before = sweep.Counters((5, 1000), (9, 700), {"1": 50, "ended": 900}, 3, 1)
    after = sweep.Counters((5.1, 1050), (11, 900), {"1": 450, "new": 200}, 3.5, 1.1)
    assert sweep.point(before, after, {"count": 200, "seconds": 2, "mean": 12, "p99": 30}) == {
        "putsPerSecond": 100,
        "meanMs": 12,
        "p99Ms": 30,
        "leaderMs": 10,
        "fsyncMs": 2,
        "putsPerFsync": 4,
        "cpuMicros": 2500,
        "loadCpuMicros": 500,
        "switches": 3,
    }


def test_the_shares_are_a_table_of_the_innermost_frames():
    counts = stacks.from_text("l;t;a::b 1\nl;t;a::b;kernel: futex 2\nl;t;kernel: write 1\n")
    [table] = measured.read("\n".join(profile.share_rows({1: counts})))
    assert table.head == ["running", "with 1 client"]
    assert [share for _, share in table.rows] == ["50 %", "0 %", "0 %", "25 %", "0 %", "25 %", "4"]


def test_a_frame_has_the_samples_of_its_callees_in_each_profile():
    profiles = {1: Counter({("a",): 1, ("a", "b"): 2}), 9: Counter({("c",): 5})}
    assert json.loads(profile_figures.flames(profiles))["shared"]["frames"] == [
        ["b", 1, [2, 0]],
        ["a", 3, [3, 0]],
        ["c", 3, [0, 5]],
        ["all", 3, [3, 5]],
    ]


def test_the_committed_figures_show_the_saved_results():
    for name, text in profile_figures.recordings(command.MEASURED).items():
        assert (ROOT / RECORDINGS / f"{name}.json").read_text(encoding="utf-8") == text, name
