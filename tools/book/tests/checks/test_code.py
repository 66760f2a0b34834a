"""Tests which C++ test programs run under which sanitizer, and how their results are counted."""

import subprocess
from concurrent.futures import ThreadPoolExecutor
from itertools import accumulate

import pytest

from book.checks import code, display
from book.checks.outcome import Check, Context


def write(tree, **texts):
    for name, text in texts.items():
        module, file = name.split("__")
        path = tree / "code" / module / f"{file}.cpp"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def test_threaded_modules_are_detected_by_their_includes(tmp_path):
    write(
        tmp_path,
        csp__channel="#include <mutex>\n",
        csp__channel_test="",
        node__run="",
        node__run_test="#include <thread>\n",
        raft__raft="// #include <thread>\n",
        raft__raft_test="",
        bench__node_bench="#include <thread>\n",
    )
    assert code.threaded(tmp_path) == ["csp_test", "node_test"]


def test_ci_omits_only_test_files_that_the_last_stage_runs_unchanged():
    history = code.history()
    *earlier, last = history.story.stages
    for stage in earlier:
        kept = code.brief_tests(stage)
        omitted = set(code._tests(stage)).difference(kept)
        assert kept and all(history.tree(stage)[f] == history.tree(last)[f] for f in omitted)


def program(path, text):
    path.write_text(f"#!/bin/sh\n{text}")
    path.chmod(0o755)


def test_a_crashed_test_program_counts_as_a_failure(tmp_path, monkeypatch):
    monkeypatch.setattr(code, "REPORTS", tmp_path)
    report = '<testsuites><testsuite tests="3" failures="0" errors="0"/></testsuites>'
    program(
        tmp_path / "good",
        f"""for word; do case $word in
      --gtest_output=xml:*) echo '{report}' > "${{word#*:}}";; esac; done""",
    )
    program(tmp_path / "dies", "echo 'WARNING: ThreadSanitizer: data race'; exit 66")
    outcome = code._tested(tmp_path, "x", ["good", "dies"])
    assert (outcome.passed, outcome.failed) == (3, 1) and "data race" in outcome.log


def test_the_log_names_only_the_test_that_did_not_end(tmp_path, monkeypatch):
    monkeypatch.setattr(code, "REPORTS", tmp_path)
    lines = "[ RUN      ] A.Passes\n[       OK ] A.Passes (1 ms)\n[ RUN      ] A.Hangs"
    program(tmp_path / "hangs", f"case $* in *brief*) ;; *) echo '{lines}';; esac; exit 1")
    assert code._tested(tmp_path, "x", ["hangs"]).log.split("\n")[1] == "[ RUN      ] A.Hangs"


def test_the_log_ends_with_the_output_of_the_failed_program(tmp_path, monkeypatch):
    monkeypatch.setattr(code, "REPORTS", tmp_path)
    report = '<testsuites><testsuite tests="3" failures="0" errors="0"/></testsuites>'
    program(tmp_path / "small", f"echo '{report}' > \"${{2#*:}}\"")
    program(tmp_path / "large", f"echo 'timed out'; exit 1 # {'-' * 500}")
    outcome = code._tested(tmp_path, "x", ["small", "large"])
    assert (outcome.passed, outcome.log.split("$ ")[-1].strip()) == (3, "large\ntimed out")


def test_a_large_program_runs_each_of_its_shards_once(tmp_path, monkeypatch):
    monkeypatch.setattr(code, "REPORTS", tmp_path)
    report = '<testsuites><testsuite tests="3" failures="0" errors="0"/></testsuites>'
    program(
        tmp_path / "large",
        f"""echo "shard $GTEST_SHARD_INDEX of $GTEST_TOTAL_SHARDS"; for word; do case $word in
      --gtest_output=xml:*) echo '{report}' > "${{word#*:}}";; esac; done""",
    )
    monkeypatch.setattr(code, "SHARD_BYTES", (tmp_path / "large").stat().st_size // 2)
    outcome = code._tested(tmp_path, "x", ["large"])
    shards = [line for line in outcome.log.splitlines() if line.startswith("shard")]
    assert (outcome.passed, shards) == (9, ["shard 0 of 3", "shard 1 of 3", "shard 2 of 3"])


def test_concurrent_checks_share_the_limit_on_test_programs(tmp_path, monkeypatch):
    monkeypatch.setattr(code, "REPORTS", tmp_path)
    events = tmp_path / "events"
    names = [f"p{i}" for i in range(code.TEST_PROCESSES)]
    for name in names:
        program(tmp_path / name, f"echo 1 >> '{events}'; sleep 0.5; echo -1 >> '{events}'")
    with ThreadPoolExecutor() as checks:
        list(checks.map(lambda check: code._tested(tmp_path, check, names), ["asan", "tsan"]))
    running = list(accumulate(map(int, events.read_text().split())))
    assert len(running) == 4 * len(names)
    assert 1 < max(running) <= code.TEST_PROCESSES


def test_the_summary_shows_each_failed_fuzzer_and_no_other(tmp_path, monkeypatch, capsys):
    scripts = {
        "a": "echo '  what():  invalid UTF-8'; seq 5000; exit 1",
        "b": "seq 100; echo overflow; exit 1",
        "c": "seq 100; echo harmless",
    }
    (tmp_path / "t-fuzz").mkdir()
    for name, script in scripts.items():
        write(tmp_path, **{f"kv__{name}_fuzz": ""})
        program(tmp_path / "t-fuzz" / f"{name}_fuzz", script)
    monkeypatch.setattr(code, "stage_tree", lambda: tmp_path)
    monkeypatch.setattr(code, "fuzzing_compiler", lambda: "clang++")
    monkeypatch.setattr(code, "_sanitized", lambda *_, **__: "")
    display.summary([Check("fuzz", "", code.fuzz, ())], {"fuzz": (code.fuzz(Context()), 1)}, 1)
    output = capsys.readouterr().out
    assert all(text in output for text in ("a_fuzz", "invalid UTF-8", "b_fuzz", "overflow"))
    assert "harmless" not in output


# Prints a hash of all its inputs. Like a sanitizer's checks, it compares an address.
HASHING_FUZZER = """
#include <stdio.h>
static unsigned long hash, matches;
extern "C" int LLVMFuzzerTestOneInput(const unsigned char* data, unsigned long size) {
  if ((unsigned long)&size == size) ++matches;
  for (unsigned long i = 0; i < size; ++i) {
    hash = hash * 31 + data[i];
    if (data[i] == 'a') ++matches;
  }
  return 0;
}
__attribute__((destructor)) static void print() { printf("inputs: %lu\\n", hash); }
"""


def test_a_fuzzer_gets_the_same_inputs_in_every_run(tmp_path):
    if not (compiler := code.fuzzing_compiler()):
        pytest.skip(code.NO_FUZZER)
    command = [compiler, "-fsanitize=fuzzer", "-xc++", "-", "-o", tmp_path / "fuzzer"]
    subprocess.run(command, input=HASHING_FUZZER, text=True, check=True)
    logs = [code.run_fuzzer(tmp_path / "fuzzer", Context()).log for _ in range(3)]
    assert len({log.split("inputs: ")[1].split()[0] for log in logs}) == 1
