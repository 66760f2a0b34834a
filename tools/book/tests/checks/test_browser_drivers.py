"""The helpers of the checks `webkit` and `firefox` report their own failures, and clean up."""

import os
import subprocess
from pathlib import Path

from book.common.paths import ROOT

FOLDER = ROOT / "tools/site/pages_test"
# Like the real programs, Xvfb prints its display, and the driver responds in WebDriver's format.
XVFB = "#!/bin/sh\necho $$ >> {pids}\necho 99\nexec sleep 600\n"
DRIVER = """#!/usr/bin/env node
require("fs").appendFileSync("{pids}", `${{process.pid}}\\n`);
require("http").createServer((request, response) => {{
  response.statusCode = request.url === "/status" ? 200 : 500;
  response.end(JSON.stringify({{ value: {{ error: "session not created", message: "refused" }} }}));
}}).listen(process.argv[2].split("=")[1], "127.0.0.1");
"""


def node(script, **env):
    command = ["node", "--input-type=module", "-e", script]
    return subprocess.run(
        command, cwd=FOLDER, env=os.environ | env, capture_output=True, text=True, timeout=120
    )


def test_the_style_check_fails_if_it_measures_no_time():
    done = node("""
      const { styleFaults } = await import("./style_cost.mjs");
      const tab = { wide() {}, goTo() {}, run: () => 1, busySeconds: () => 0 };
      console.error(await styleFaults(tab, { bare: "", styled: "" }, "page", [[1366, false]]));
    """)
    assert "nothing was measured" in done.stderr


def test_a_refused_webkit_session_leaves_no_process_or_folder(tmp_path):
    pids, scratch = tmp_path / "pids", tmp_path / "scratch"
    scratch.mkdir()
    for name, text in (("Xvfb", XVFB), ("WebKitWebDriver", DRIVER)):
        (tmp_path / name).write_text(text.format(pids=pids))
        (tmp_path / name).chmod(0o755)
    script = 'await (await import("./webdriver.mjs")).WebKit.start();'
    done = node(script, PATH=f"{tmp_path}:{os.environ['PATH']}", TMPDIR=str(scratch))

    started = pids.read_text().split()
    assert "refused" in done.stderr and len(started) == 2
    assert not [pid for pid in started if Path("/proc", pid).exists()]
    assert not list(scratch.iterdir())
