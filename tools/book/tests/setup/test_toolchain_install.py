"""Runs a copy of tools/toolchain.sh that installs into a temporary folder, with mock downloads."""

import re
import shutil
import subprocess

import pytest

from book.setup import toolchain
from weave.digests import digest

UTILITIES = "sh uname sed sort realpath mktemp mkdir rm mv ln ls readlink chmod cp sha256sum"
# FAULT names the step that fails. The script's process is the parent of this one.
MICROMAMBA = r"""#!/bin/sh
case "$*" in *--download-only*)
  [ "$FAULT" != killed-downloading ] || kill -KILL $PPID
  [ "$FAULT" != download ]; exit ;;
esac
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin"
case $FAULT in
download | install) exit 1 ;;
stopped) kill -TERM $PPID; exit 1 ;;
killed*) kill -KILL $PPID; exit 1 ;;
broken) body='exit 127' ;;
*) body="[ -d $2 ] && echo cmake version 99.0" ;;
esac
for name in cmake cpack ctest; do
  printf '#!/bin/sh\n%s\n' "$body" >"$2/bin/$name" && chmod +x "$2/bin/$name"
done
"""
CURL = '#!/bin/sh\nwhile [ "$1" != --output ]; do shift; done\ncp "$DOWNLOAD" "$2"\n'


def program(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


class System:
    """Has an old CMake from the script. Its PATH has no real apt-get, curl or micromamba."""

    def __init__(self, root):
        self.root, self.bin, self.prefix = root, root / "bin", root / "opt/raft-step-by-step"
        text = re.sub(r"/opt/|/usr/local/", self._moved, toolchain.SCRIPT.read_text())
        checksum = digest(MICROMAMBA.encode())
        program(root / "toolchain.sh", re.sub(r"\b[0-9a-f]{64}\b", checksum, text))
        program(root / "download", MICROMAMBA)
        mocks = {"id": "#!/bin/sh\necho 0", "apt-get": "#!/bin/sh\n", "curl": CURL}
        for name, body in mocks.items():
            program(self.bin / name, body)
        for name in UTILITIES.split():
            (self.bin / name).symlink_to(shutil.which(name))
        program(self.prefix / "cmake/bin/cmake", "#!/bin/sh\necho 3.0")
        (self.bin / "cmake").symlink_to(self.prefix / "cmake/bin/cmake")

    def _moved(self, found):
        return f"{self.root}/opt/" if found[0] == "/opt/" else f"{self.root}/"

    def install(self, fault=""):
        env = {"PATH": str(self.bin), "FAULT": fault, "DOWNLOAD": str(self.root / "download")}
        command = [self.root / "toolchain.sh", "cmake"]
        return subprocess.run(command, env=env, capture_output=True, text=True, timeout=60)

    def version(self):
        return subprocess.check_output([self.bin / "cmake"], text=True).split()[-1]

    def folders(self):
        return sorted(path.name for path in self.prefix.iterdir())


@pytest.fixture
def system(tmp_path):
    return System(tmp_path)


def test_an_upgrade_replaces_the_old_folder_and_links_the_commands(system):
    assert system.install().returncode == 0
    assert system.version() == "99.0" and system.folders() == ["cmake", "micromamba"]
    assert (system.bin / "ctest").readlink() == system.prefix / "cmake/bin/ctest"
    assert list(system.prefix.parent.iterdir()) == [system.prefix]


@pytest.mark.parametrize(
    "fault", ["download", "killed-downloading", "install", "stopped", "broken"]
)
def test_a_failed_upgrade_keeps_the_old_program(system, fault):
    assert system.install(fault).returncode != 0
    assert system.version() == "3.0" and system.folders() == ["cmake", "micromamba"]
    assert not (system.bin / "ctest").is_symlink()


def test_the_old_program_returns_after_a_killed_upgrade_and_a_failed_one(system):
    assert system.install("killed").returncode != 0 and system.install("install").returncode != 0
    assert system.version() == "3.0"


def test_a_copied_program_is_replaced_only_by_one_that_starts(system):
    (system.prefix / "cmake/bin/cmake").replace(system.bin / "cmake")
    assert "does not start" in system.install("broken").stderr and system.version() == "3.0"
    assert system.install().returncode == 0 and (system.bin / "cmake.old").exists()


def test_a_download_with_a_wrong_checksum_is_neither_run_nor_kept(system):
    program(system.root / "download", f"#!/bin/sh\nmkdir {system.root}/ran")
    done = system.install()
    assert done.returncode == 1 and "wrong checksum" in done.stderr
    assert not (system.root / "ran").exists()
    assert system.version() == "3.0" and system.folders() == ["cmake"]
