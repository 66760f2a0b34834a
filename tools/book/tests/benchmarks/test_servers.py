"""The tables of puts, stalls and restart, as the pages read them."""

import pytest

from book.benchmarks import puts, restart, stalls
from book.benchmarks.api import Figures
from book.benchmarks.restart import Large
from book.benchmarks.stalls import Run, Stall
from book.common.refusal import Refusal
from weave.pages import measured
from weave.pages.measured import Plot, Table

ETCD, OLD, OURS = "etcd 3.7.4", "raftetcd c7098299", "raftetcd"


def blocks(lines, kind):
    return [block for block in measured.read("\n".join(lines)) if isinstance(block, kind)]


def put_round(rate, cpu=100, p99=10, fastest=10.5, syncs=5000):
    return puts.Round(dict.fromkeys(puts.ROWS, Figures(rate, cpu, p99)), fastest, syncs)


@pytest.mark.parametrize("old", [OLD, "raftetcd with-a-very-long-name-of-a-file"])
def test_puts_are_plotted_for_every_server_and_each_figure_has_its_own_median(old):
    ours = [put_round(1000, 3, 200), put_round(30_000, 2, 100), put_round(20_000, 1, 300)]
    results = {ETCD: [put_round(5)] * 3, old: [put_round(7)] * 3, OURS: ours}
    [plots] = blocks(puts.report(results), list)
    assert [plot.title for plot in plots] == ["a second", "CPU µs", "p99 ms"]
    assert list(plots[0].cases) == [
        "put, 1 client",
        "put, 100 clients",
        "put, 1,000 clients",
        "read, 1 client",
        "read, 100 clients",
        "put, 100 clients, TLS and auth",
        "put, 100 clients, 5 ms delay",
    ]
    assert plots[0].cases["read, 1 client"] == {ETCD: "5", old: "7", OURS: "20,000"}
    assert [plot.cases["put, 1 client"][OURS] for plot in plots[1:]] == ["2", "200.0"]


def test_puts_have_a_table_of_paired_ratios_for_each_other_server():
    results = {
        ETCD: [put_round(rate, 200, 40) for rate in (5, 40, 30)],
        OLD: [put_round(rate) for rate in (10, 10, 50)],
        OURS: [put_round(rate) for rate in (10, 20, 60)],
    }
    lines = puts.report(results)
    etcd, old = blocks(lines, Table)
    assert etcd.head == ["", "requests a second", "CPU per request", "p99"]
    assert etcd.rows[0][1:] == ["2.00 (0.50 to 2.00)", "0.50 (0.50 to 0.50)", "0.25 (0.25 to 0.25)"]
    assert old.rows[-1][:2] == ["put, 100 clients, 5 ms delay", "1.20 (1.00 to 2.00)"]
    assert [line.split(":")[0] for line in lines if "divided" in line] == [
        f"raftetcd divided by {other}" for other in (ETCD, OLD)
    ]


def test_puts_show_the_slowest_disk_and_the_fastest_delayed_put_of_any_server():
    ours = [put_round(1), put_round(1, syncs=6000)]
    lines = puts.report({ETCD: [put_round(1, fastest=10.2, syncs=240), put_round(1)], OURS: ours})
    assert lines[0].endswith("5,000 fdatasync calls a second (lowest 240, highest 6,000)")
    assert lines[1].endswith("the fastest delayed put took 10.2 ms")


def test_a_put_that_is_faster_than_the_delayed_round_trip_fails_the_run():
    puts.require_delay(10)
    with pytest.raises(Refusal, match=r"a put took 9\.9 ms, .* should take 10 ms"):
        puts.require_delay(9.9)


def stall_run(megabytes, *stall):
    return Run({"memory": megabytes}, dict.fromkeys(stalls.OPERATIONS, Stall(*stall)))


def test_an_election_in_one_run_is_not_hidden_by_the_median():
    ours = stalls.summary([stall_run(1, 1, 5, 5, terms) for terms in (0, 1, 0, 0, 0)])
    assert ours.stalls["compact"].new_terms == 1


def test_stalls_are_plotted_by_column():
    summaries = {ETCD: stall_run(11_900, 2.5, 800, 900, 1), OURS: stall_run(700, 1, 12, 30, 0)}
    [plots] = measured.read("\n".join(stalls.rows(summaries)))
    assert [plot.title for plot in plots] == ["seconds", "read ms", "write ms", "terms", "memory"]
    assert plots[2].cases["backup"] == {ETCD: "900", OURS: "30"}
    assert plots[4] == Plot("memory", {"": {ETCD: "11,900 MB", OURS: "700 MB"}})


def test_the_spread_of_stalls_shows_the_longest_of_five_runs():
    runs = [stall_run(1, 1, wait, wait + 1, 0) for wait in (30, 900, 10, 20, 40)]
    [table] = blocks(stalls.spreads({OURS: runs}), Table)
    assert table.rows[-1] == ["compact", OURS, "30 (10 to 900)", "31 (11 to 901)"]


def restart_report(cpu, follower, leader):
    large = {ETCD: [Large(5, 4)], OLD: [Large(9, 12)], OURS: [Large(2, cpu)]}
    others = [{"follower": 1, "leader": 20}]
    hung = {ETCD: others, OLD: others, OURS: [{"follower": follower, "leader": leader}]}
    return restart.report(large, hung)


def test_restarts_are_plotted_for_every_server():
    [(cpu, seconds)] = blocks(restart_report(6, 0.5, 2), list)
    assert cpu == Plot("CPU seconds with 1 GB", {"": {ETCD: "4.00", OLD: "12.00", OURS: "6.00"}})
    assert seconds.title == "seconds until healthy"
    assert {case: values[OURS] for case, values in seconds.cases.items()} == {
        "with 1 GB": "2.00",
        "follower with a hung peer": "0.50",
        "leader with a hung peer": "2.00",
    }


def test_the_cpu_time_of_a_restart_is_divided_by_that_of_etcd():
    [table] = blocks(restart_report(6, 0.5, 2), Table)
    assert [row[-1].split()[0] for row in table.rows] == ["1.50", "0.50", "2.00"]
