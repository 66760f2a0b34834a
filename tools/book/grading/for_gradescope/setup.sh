#!/bin/sh
# Gradescope runs this once, when it builds the image. It installs the packages, compiles the
# tests, and runs them on the solutions.
set -eu
cd "$(dirname "$0")/book"
sh tools/toolchain.sh python gcc cmake node clang
sh ./book autograder --prepare
