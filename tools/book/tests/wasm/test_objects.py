"""Tests the worker pool that compiles the pages' object files."""

import queue
import sys
import threading
import time

from book.common import process
from book.common.paths import ROOT
from book.wasm import objects


def test_the_workers_stop_with_the_command(monkeypatch, tmp_path):
    monkeypatch.setattr(objects, "native", lambda: "")
    monkeypatch.setattr(objects, "toolchain", lambda: "")
    waiting: queue.SimpleQueue[objects.Order] = queue.SimpleQueue()
    for name in ("a.cpp", "b.cpp"):
        waiting.put(objects.Order("compile", name))
    pool = objects._Crew(waiting, 2, tmp_path, None)
    pool.command = [sys.executable, "-c", "import time; time.sleep(120)"]
    thread = threading.Thread(target=pool.work, daemon=True)
    with objects.kept_in(tmp_path):
        thread.start()
        while waiting.qsize() == 2:
            time.sleep(0.02)
        process.end_all()
        thread.join(60)
    assert not thread.is_alive() and waiting.qsize() == 1


def test_precompiled_headers_stay_in_their_clone():
    """A precompiled header refers to its clone's files, and that clone may be deleted."""
    assert objects.Order("precompile", "std.hpp").out.is_relative_to(ROOT)
    assert not objects.Order("compile", "a.cpp").out.is_relative_to(ROOT)
