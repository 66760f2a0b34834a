from book.benchmarks import puts, stalls
from book.benchmarks.api import Figures
from book.benchmarks.stalls import Run, Stall


def column(rate, cpu, p99):
    return dict.fromkeys(puts.CLIENTS, Figures(rate, cpu, p99))


def run(megabytes, *stall):
    return Run(megabytes, dict.fromkeys(stalls.OPERATIONS, Stall(*stall)))


def words(lines):
    return [" ".join(line.split()) for line in lines]


def test_each_figure_has_its_own_median():
    rounds = [column(10, 3, 200), column(30, 2, 100), column(20, 1, 300)]
    assert puts.medians(rounds)[100] == Figures(20, 2, 200)


def test_ratios_divide_by_etcd_and_by_the_disk():
    lines = words(puts.ratios(column(2500, 40, 12), column(1000, 100, 10), 5000))
    assert lines[1] == "1 2.50 0.40 1.20 0.50"
    assert lines[3] == "1,000 2.50 0.40 1.20 0.50"


def test_an_election_in_one_run_is_not_hidden_by_the_median():
    ours = stalls.summary([run(1, 1, 5, 5, 0), run(1, 1, 5, 5, 1), run(1, 1, 5, 5, 0)])
    assert words(stalls.rows(run(1, 1, 9, 9, 0), ours))[1] == "range 1.0 9 9 0 1.0 5 5 1 no"


def test_reads_writes_and_memory_must_each_be_no_worse():
    def results(ours):
        lines = stalls.rows(run(600, 1, 10, 20, 0), ours)
        return lines[1].split()[-1], lines[-1].split()[-1]

    assert results(run(600, 9, 10, 20, 0)) == ("yes", "yes")
    assert results(run(601, 1, 11, 20, 0)) == ("no", "no")
    assert results(run(500, 1, 10, 21, 0)) == ("no", "yes")
