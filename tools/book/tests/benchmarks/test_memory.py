from book.benchmarks import memory
from book.common.paths import ROOT


def test_the_estimate_is_the_formula_of_the_manual():
    page = (ROOT / "docs/reference/maintenance.rst").read_text(encoding="utf-8")
    assert "100 MB + 2 × data + 400 bytes × records" in page
    store = memory.Store(records=memory.MEGABYTE, value_bytes=68)
    assert memory.rows({store: 7})[1].split() == ["1,048,576", "68", "100", "7", "700"]


def test_the_formula_covers_every_saved_peak_without_doubling_it():
    saved = (ROOT / "chapters/measured/memory.txt").read_text(encoding="utf-8").splitlines()
    for store, line in zip(memory.STORES, saved[4:], strict=True):
        peak = int(line.split()[3])
        assert peak <= store.estimate_bytes // memory.MEGABYTE < 2 * peak
