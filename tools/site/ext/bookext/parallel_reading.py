"""Reads the pages with one process per core, which takes page after page until none is left.

Sphinx forks a new process for each batch of pages. Every such process would load the stages' trees
and symbols again, which takes longer than reading its batch.
Tested by tools/site/ext/tests/test_parallel_reading.py.
"""

import multiprocessing
import pickle
import time
from typing import Any

from sphinx.application import Sphinx
from sphinx.builders import Builder
from sphinx.util.display import status_iterator
from sphinx.util.parallel import ParallelTasks

POLL_SECONDS = 0.05


def read_parallel(builder: Any, pages: list[str], nproc: int) -> None:
    """Replaces `Builder._read_parallel`."""
    env = builder.env
    taken = multiprocessing.get_context("fork").Value("i", 0)

    def take() -> int:
        with taken.get_lock():
            taken.value += 1
            return taken.value - 1

    def read() -> tuple[list[str], bytes]:
        own = []
        while (position := take()) < len(pages):
            builder.read_doc(pages[position], _cache=False)
            own.append(pages[position])
        return own, pickle.dumps(env, pickle.HIGHEST_PROTOCOL)

    def merge(_: None, result: tuple[list[str], bytes]) -> None:
        env.merge_info_from(result[0], pickle.loads(result[1]), builder._app)

    for page in pages:
        builder.events.emit("env-purge-doc", env, page)
        env.clear_doc(page)
    tasks = ParallelTasks(nproc)
    try:
        for _ in range(min(nproc, len(pages))):
            tasks.add_task(read, None, merge)
        progress = status_iterator(pages, "reading sources... ", "purple", len(pages))
        for position, _page in enumerate(progress):
            while taken.value <= position:
                tasks._join_one()  # raises the error of a process that has failed
                time.sleep(POLL_SECONDS)
        tasks.join()
    finally:
        tasks.terminate()


def setup(app: Sphinx) -> None:
    Builder._read_parallel = read_parallel
