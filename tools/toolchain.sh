#!/bin/sh
# Installs the versions of Python and CMake that the book needs on Debian or Ubuntu, whose own
# packages are older. The autograders, the workflows and the dev container run it as root:
#
#   sh tools/toolchain.sh python cmake
#
# It skips a program that is new enough. The programs go to /opt/raft-step-by-step, with links in
# /usr/local/bin.
set -eu
root=$(dirname -- "$0")/..
prefix=/opt/raft-step-by-step

pip_install() {
  if [ ! -x "$prefix/pip/bin/pip" ]; then
    apt-get -qq update
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends python3-venv
    /usr/bin/python3 -m venv "$prefix/pip"
  fi
  "$prefix/pip/bin/pip" install --quiet "$1"
}

install_python() {
  version=$(cat "$root/.python-version")
  if "python$version" -c '' 2>/dev/null; then return; fi
  pip_install uv
  UV_PYTHON_INSTALL_DIR=$prefix/python UV_PYTHON_BIN_DIR=/usr/local/bin \
    "$prefix/pip/bin/uv" python install "$version"
}

install_cmake() {
  version=$(sed -n 's/^cmake_minimum_required(VERSION \(.*\))$/\1/p' "$root/CMakeLists.txt")
  found=$(cmake --version 2>/dev/null | sed -n 's/^cmake version //p')
  if dpkg --compare-versions "$found" ge "$version"; then return; fi
  pip_install "cmake==$version.*"
  programs=$("$prefix/pip/bin/python" -c 'import cmake; print(cmake.CMAKE_BIN_DIR)')
  ln -sf "$programs/cmake" "$programs/cpack" "$programs/ctest" /usr/local/bin/
}

for program; do
  case $program in
  python | cmake) "install_$program" ;;
  *) echo "unknown program $program; name python, cmake or both" >&2 && exit 2 ;;
  esac
done
