#!/bin/sh
# Defines the versions of Python, GCC, CMake and Node.js that the book needs, and installs the
# missing ones on Debian or Ubuntu, whose own packages are older:
#
#   sudo sh tools/toolchain.sh                     # all four
#   sudo sh tools/toolchain.sh python cmake node   # enough for reading
#   sh tools/toolchain.sh --check gcc              # installs nothing, and fails with one line
#
# There are two more names. `clang` is the second compiler with its linker, and `cross` is what
# clang needs to compile a handout for the other architecture.
#
# The programs come from conda-forge. Each gets a folder in /opt/raft-step-by-step, and links in
# /usr/local/bin. If a new version cannot be installed or does not start, the old one stays.
# Handouts contain a copy of this script, so it reads no other file.
set -eu
PYTHON=3.15
GCC=16
CMAKE=4.4
NODE=26
CLANG=19

prefix=/opt/raft-step-by-step
machine=$(uname -m)
case $machine in
aarch64) platform=linux-aarch64 other=x86_64 other_platform=linux-64 other_debian=amd64 ;;
*) platform=linux-64 other=aarch64 other_platform=linux-aarch64 other_debian=arm64 ;;
esac
# The release of micromamba to download, and its SHA-256. micromamba verifies the packages.
micromamba_release=2.9.0-0
case $platform in
linux-64) checksum=366cd9cd8be14df1ab8ed50352a82111082a36686b2d389fdb79a92c3fafb3e3 ;;
linux-aarch64) checksum=9f93b974adcb4d166996af969b6cd371287d1a3e52733704727884d9b74cb7a7 ;;
esac

fail() { printf '%s\n' "$*" >&2 && exit 1; }

# Sets the title and the oldest version of a name, and the command that prints its version.
describe() {
  case $1 in
  python) title=Python oldest=$PYTHON program=python$PYTHON option=--version ;;
  gcc) title=GCC oldest=$GCC program=g++ option=-dumpfullversion ;;
  cmake) title=CMake oldest=$CMAKE program=cmake option=--version ;;
  node) title=Node.js oldest=$NODE program=node option=--version ;;
  clang) title=clang oldest=$CLANG program=clang++-$CLANG option=-dumpversion ;;
  cross)
    title="the $other library of GCC" oldest=$GCC
    program=ls option=$prefix/cross/lib/gcc/$other-conda-linux-gnu
    ;;
  *) echo "unknown program $1; name python, gcc, cmake, node, clang or cross" >&2 && exit 2 ;;
  esac
}

# Sets `problems` to a sentence about the arguments that are missing or old, and `names` to those
# arguments.
examine() {
  problems='' names=''
  for name; do
    describe "$name"
    found=$("$program" "$option" 2>/dev/null | sed -n '1s/^[^0-9]*\([0-9][0-9.]*\).*/\1/p')
    if [ -z "$found" ]; then
      problem="$title $oldest is not installed"
    elif printf '%s\n' "$oldest" "$found" | sort -C -V; then
      continue
    else
      problem="$title $oldest is needed, but $(command -v "$program") is $found"
    fi
    problems="${problems:+$problems; }$problem" names="$names $name"
  done
}

apt_update() {
  [ -n "${is_updated:-}" ] || apt-get -qq update
  is_updated=yes
}

apt_install() {
  apt_update
  DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 install -y \
    --no-install-recommends "$@" >/dev/null
}

download_micromamba() {
  command -v curl >/dev/null || apt_install curl
  url=https://github.com/mamba-org/micromamba-releases/releases/download/$micromamba_release
  remedy='put it into /usr/local/bin, and run this command again'
  curl --fail --silent --show-error --location --retry 3 --output "$downloads/micromamba" \
    "$url/micromamba-$platform" || fail "cannot download micromamba — $remedy"
  echo "$checksum  $downloads/micromamba" | sha256sum --check --status ||
    fail "the download of micromamba has a wrong checksum — $remedy"
  chmod +x "$downloads/micromamba"
  mv "$downloads/micromamba" "$micromamba"
}

conda_create() {
  "$micromamba" create --quiet --yes --no-rc --root-prefix "$downloads" \
    --override-channels --channel conda-forge "$@" >/dev/null ||
    fail "cannot install $title $oldest — fix the error above, and run this command again"
}

# Installs packages of conda-forge in the folder $prefix/$1. They work only at the path where they
# were installed, so the old folder is renamed once they are downloaded. `clean_up` can restore it.
conda_install() {
  folder=$prefix/$1 && shift
  mkdir -p "$prefix"
  [ -s /etc/ssl/certs/ca-certificates.crt ] || apt_install ca-certificates
  micromamba=$(command -v micromamba || echo "$prefix/micromamba")
  [ -x "$micromamba" ] || download_micromamba
  conda_create --prefix "$downloads/unused" --download-only "$@"
  # If both folders exist, an earlier run was killed, and the renamed folder is the one that works.
  [ ! -e "$folder" ] || [ -e "$folder.old" ] || mv "$folder" "$folder.old"
  unfinished=$folder
  rm -rf "$folder"
  conda_create --prefix "$folder" "$@"
}

# Makes the file $1 the command $2, once `activate` has run.
link() { ln -sfn "$1" "$commands/$2"; }

# Tries the new commands of the name $1, and only then puts them into /usr/local/bin. A program that
# was copied there is kept beside its link.
activate() {
  (PATH=$commands:$PATH && examine "$1" && [ -z "$names" ]) ||
    fail "the new $title does not start, so the commands are unchanged — install it another way"
  unfinished=''
  [ ! -e "$folder.old" ] || mv "$folder.old" "$downloads/old-$1"
  for each in $(ls "$commands"); do
    target=/usr/local/bin/$each
    [ ! -f "$target" ] || [ -L "$target" ] || mv "$target" "$target.old"
    ln -sfn "$(readlink "$commands/$each")" "$target"
  done
}

clean_up() {
  [ -z "$unfinished" ] || rm -rf "$unfinished"
  [ -e "$folder" ] || [ ! -e "$folder.old" ] || mv "$folder.old" "$folder"
  rm -rf "$downloads"
}

# Makes the command $1 run the other arguments, followed by its own. In a grader's sandbox, which
# has no /proc, the loader needs LD_ORIGIN_PATH to find the program's libraries.
wrap() {
  wrapper=$folder/wrappers/$1 && shift
  mkdir -p "$folder/wrappers"
  printf '#!/bin/sh\nLD_ORIGIN_PATH=%s exec %s "$@"\n' "$folder/bin" "$*" >"$wrapper"
  chmod +x "$wrapper"
  link "$wrapper" "${wrapper##*/}"
}

install_python() {
  conda_install python "python=$PYTHON"
  link "$folder/bin/python$PYTHON" "python$PYTHON"
}

install_cmake() {
  conda_install cmake "cmake=$CMAKE"
  for each in cmake cpack ctest; do link "$folder/bin/$each" "$each"; done
}

install_node() {
  conda_install node "nodejs=$NODE"
  wrap node "$folder/bin/node"
  for each in npm npx; do link "$folder/bin/$each" "$each"; done
}

install_gcc() {
  apt_install libc6-dev binutils
  conda_install gcc "gxx_impl_$platform=$GCC"
  tools=$folder/bin/$machine-conda-linux-gnu
  # Our programs link the system's libraries, so they must use the system's C library too.
  rm -r "$folder/$machine-conda-linux-gnu/sysroot"
  libraries=$(realpath "$(dirname "$("$tools-gcc" -print-libgcc-file-name)")")
  # Programs find this GCC's own libraries through an rpath. The rpath of conda-forge's specs would
  # also replace the system's zlib, and would remain in the packages.
  ln -sf "$folder"/lib/lib*san.so.? "$folder"/lib/libatomic.so.? "$folder"/lib/libgomp.so.? "$libraries"
  # A static program must link the functions for threads, to which the C++ library refers weakly.
  threads=$(nm "$libraries/libstdc++.a" 2>/dev/null | sed -n 's/^ *w \(_*pthread_\)/-u \1/p' | sort -u | xargs)
  # `multilib` adds Debian's folders with the architecture's name to the search paths.
  cat "$libraries/builtin.specs" - >"$libraries/specs" <<END
*multilib:
.:../lib:$machine-linux-gnu ;

*link:
+ %{static|static-pie:$threads;!static-libgcc:-rpath $libraries}

END
  for each in gcc g++ cc c++; do wrap "$each" "$tools-$each" --sysroot=/; done
  for each in gcc-ar gcc-nm gcc-ranlib gcov; do link "$tools-$each" "$each"; done
}

install_clang() {
  apt_update
  if apt-get -qq --simulate install "clang-$CLANG" "lld-$CLANG" >/dev/null 2>&1; then
    apt_install "clang-$CLANG" "lld-$CLANG"
    return
  fi
  conda_install clang "clang-$CLANG" "lld=$CLANG"
  options="--no-default-config --sysroot=/ --target=$machine-linux-gnu"
  wrap "clang++-$CLANG" "$folder/bin/clang-$CLANG" --driver-mode=g++ "$options"
  wrap "ld.lld-$CLANG" "$folder/bin/ld.lld"
  wrap "wasm-ld-$CLANG" "$folder/bin/wasm-ld"
}

install_cross() {
  apt_install "libc6-dev-$other_debian-cross" "binutils-$(echo "$other" | tr _ -)-linux-gnu"
  conda_install cross "libstdcxx-devel_$other_platform=$GCC" "libgcc-devel_$other_platform=$GCC"
}

is_check=''
if [ "${1:-}" = --check ]; then is_check=yes && shift; fi
[ $# -gt 0 ] || set -- python gcc cmake node
examine "$@"
[ -n "$names" ] || exit 0

script=$(realpath -- "$0" 2>/dev/null || printf '%s' "$0")
case $script in "$PWD"/*) script=${script#"$PWD"/} ;; esac
case $script in *[!A-Za-z0-9_./-]*) script="'$(printf '%s' "$script" | sed "s/'/'\\\\''/g")'" ;; esac
command -v apt-get >/dev/null ||
  fail "$problems — use this system's package manager, or open the folder in its dev container"
[ "$(id -u)" = 0 ] || fail "$problems — run: sudo sh $script$names"
[ -z "$is_check" ] || fail "$problems — run: sh $script$names"

umask 022 # graders run the programs as other users
downloads=$(mktemp -d /opt/.downloads-XXXXXX) # on the file system of $prefix, for hard links
folder=$downloads unfinished=''
trap clean_up EXIT
trap 'exit 130' HUP INT TERM
for name in $names; do
  describe "$name"
  echo "Installing $title $oldest"
  commands=$downloads/commands-$name && mkdir -p "$commands"
  "install_$name"
  activate "$name"
done
hash -r
examine "$@"
[ -z "$names" ] || fail "$problems — put /usr/local/bin first on the PATH"
