# shellcheck shell=bash disable=SC2034
# The toolchains and the packages of Debian 12 and 13 that Starling needs, and the steps that every
# script starts with.
# Sourced by scripts here and in tests/; the caller is in the root of the repository.

# What the program and the library are built with: all that quickstart.sh installs. `pip install`
# needs the first two lists, and brings CMake and Ninja itself.
packages_compiler=(binutils libc6-dev pkg-config)
packages_libraries=(
  libcaf-dev libarmadillo-dev libopenblas-dev libhwy-dev libsodium-dev libssl-dev zlib1g-dev
  libutf8proc-dev libexpat1-dev libzip-dev
  librust-blake3-dev  # has the sources in C
  libmsgpack-cxx-dev liblz4-dev libzstd-dev libboost-dev
  prometheus-cpp-dev libcli11-dev libyaml-cpp-dev nlohmann-json3-dev
)
# Without these, the parts that need them are left out.
packages_optional=(
  libprotozero-dev libpng-dev libturbojpeg0-dev libminiupnpc-dev libnatpmp-dev libsqlite3-dev wabt
)
packages_quick=(clang-22 llvm-22 lld-22)  # they halve the time of the quick build
packages_build=(
  "${packages_compiler[@]}" ninja-build ccache "${packages_libraries[@]}"
  "${packages_optional[@]}" cyclonedds-dev cyclonedds-tools
)
packages_firmware=(  # the images, and what runs them
  ninja-build dpkg-dev libsodium-dev
  gcc-arm-none-eabi libnewlib-arm-none-eabi libstdc++-arm-none-eabi-dev qemu-system-arm
)
packages_firmware_riscv=(gcc-riscv64-unknown-elf picolibc-riscv64-unknown-elf qemu-system-misc)
# What the default test suite needs besides; tests/groups.sh has the packages of each group.
packages_test=(
  doctest-dev doxygen prometheus openssl spin gcc bubblewrap libonnx-testdata libreadstat1 git
  clang-format-22
)
packages_package=(dpkg-dev file patchelf)
packages_clang=(clang-22 clang-tidy-22)
packages_lint=(shellcheck)  # and ESLint from npm, flake8 and mypy from PyPI

# The program without tests and examples, which need more packages.
options_program=(-DSTARLING_TESTS=OFF -DSTARLING_EXAMPLES=OFF)

say() { printf '== %s\n' "$*" >&2; }

# find_python: prints the interpreter for tests and tools: that of .python-version, or else another
# from 3.12. A version manager's shim may exist and not run, so each is tried.
find_python() {
  local name
  for name in "python$(<.python-version)" python3 python3.{15..12}; do
    "$name" -c 'import os, sys
sys.exit(1) if sys.version_info < (3, 12) else print(os.path.realpath(sys.executable))' \
      2>/dev/null && return
  done
  return 1
}

# at_least VERSION MINIMUM
at_least() { [ -n "$1" ] && printf '%s\n' "$2" "$1" | sort --version-sort --check=quiet; }

# missing_toolchain c++|cmake|node|python: prints what is needed, what was found and where to get
# it; nothing if it is there.
missing_toolchain() {
  local found compiler
  case $1 in
    c++)
      read -ra compiler <<<"${CXX:-c++}"
      found=$("${compiler[@]}" -dM -E -x c++ /dev/null 2>/dev/null | awk '
        $2 == "__GNUC__" { gcc = $3 } $2 == "__clang_major__" { clang = $3 }
        END { if (gcc) print clang ? "clang " clang : "GCC " gcc }') || true
      case $found in
        GCC*) at_least "${found#* }" 16 && return ;;
        clang*) at_least "${found#* }" 22 && return ;;
      esac
      echo "GCC 16, or clang 22 with GCC 16's library (${compiler[*]} is ${found:-not on PATH}):" \
        "from gcc.gnu.org, or conda-forge's gxx_impl_linux-64"
      ;;
    cmake)
      found=$(cmake --version 2>/dev/null | sed -n 's/^cmake version //p') || true
      at_least "$found" 4.4 ||
        echo "CMake 4.4 (cmake is ${found:-not on PATH}): from cmake.org, or conda-forge's cmake"
      ;;
    node)
      found=$(node --version 2>/dev/null) || true
      at_least "${found#v}" 26 && command -v npm >/dev/null ||
        echo "Node.js 26 with npm (node is ${found:-not on PATH}): from nodejs.org, or" \
          "conda-forge's nodejs"
      ;;
    python)
      found=$(python3 --version 2>/dev/null) || true
      find_python >/dev/null ||
        echo "Python 3.12 or later (python3 is ${found:-not on PATH}): from python.org, or" \
          "conda-forge's python"
      ;;
  esac
}

# require_toolchains NAME…: fails, and names each that is missing or too old. apt has none.
require_toolchains() {
  local name missing
  missing=$(for name in "$@"; do missing_toolchain "$name"; done)
  [ -n "$missing" ] || return 0
  say 'install these toolchains, then run this again:'
  echo "   ${missing//$'\n'/$'\n'   }" >&2
  say 'docs/guides/installing.md has the commands, under "Toolchains"'
  return 1
}

# missing_packages PACKAGE…: prints those that are not installed, one a line.
missing_packages() {
  local package
  for package in "$@"; do
    [ "$(dpkg-query -W -f='${db:Status-Status}' "$package" 2>/dev/null)" = installed ] ||
      echo "$package"
  done
}

# install_missing PACKAGE…: asks apt for those that are not there, and for nothing otherwise.
install_missing() {
  local missing=() as_root=()
  if ! command -v apt-get >/dev/null; then
    say "no apt-get here: install your system's equivalents of these Debian packages: $*"
    say "CAF must be 0.17, and jobs need wabt 1.0.32 to 1.0.36. Then build with:"
    say "cmake --preset quick ${options_program[*]} && cmake --build --preset quick"
    return 1
  fi
  mapfile -t missing < <(missing_packages "$@")
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null; then
      say "run this as root, then try again: apt-get install --no-install-recommends ${missing[*]}"
      return 1
    fi
    as_root=(sudo)
  fi
  say "installing ${missing[*]}"
  as_root+=(env DEBIAN_FRONTEND=noninteractive)
  "${as_root[@]}" apt-get -qq update
  # The tests start SSH servers of their own; nobody asked for one that is open to the world.
  if [[ " ${missing[*]} " == *" openssh-server "* && -d /run/systemd/system ]]; then
    "${as_root[@]}" systemctl mask ssh.service ssh.socket >&2
  fi
  # A new machine may be busy with its first upgrades.
  "${as_root[@]}" apt-get -qq -o DPkg::Lock::Timeout=600 install --yes --no-install-recommends \
    "${missing[@]}" >&2
}

# complete_python: Debian 13's own Python is new enough, but comes without its headers and venv.
complete_python() {
  local python
  python=$(find_python)
  [[ $python != /usr/bin/* ]] || install_missing "${python##*/}"-{dev,venv}
  install_missing ca-certificates
}

# use_python: makes `python3` that of find_python, with the default suite's libraries.
use_python() {
  local environment
  environment=$(deploy/environment.sh tests/python/requirements/newest.txt)
  export PATH=$environment/bin:$PATH
}

# configure PRESET [-DOPTION=VALUE]…: once, and again where an option has another value there.
configure() {
  local preset=$1 option same=
  shift
  [ ! -f "build/$preset/build.ninja" ] || same=yes
  for option in "$@"; do
    option=${option#-D}
    grep -qsx "${option%%=*}:[A-Z]*=${option#*=}" "build/$preset/CMakeCache.txt" || same=
  done
  [ -n "$same" ] || cmake --preset "$preset" "$@" >&2
}

# build PRESET [TARGET…]: configures once; from then on Ninja does so by itself when it must.
build() {
  local preset=$1
  shift
  configure "$preset"
  say "building the $preset preset"
  # What one clone has compiled, the next finds in ccache.
  export CCACHE_BASEDIR=$PWD CCACHE_NOHASHDIR=1
  # One job for each core: Ninja's default of two more only costs memory.
  cmake --build --preset "$preset" --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" \
    ${1:+--target "$@"} >&2
}

# configure_quick: the quick build; one that has tests keeps them.
configure_quick() {
  [ -f build/quick/build.ninja ] || configure quick "${options_program[@]}"
}

# link_quick_build: until build/release is configured, its program and `cmake --install` are those
# of the quick build. Configuring and building it replaces both.
link_quick_build() {
  [ ! -f build/release/build.ninja ] || return 0
  mkdir -p build/release/bin
  ln -sf ../../quick/bin/starling build/release/bin/starling
  # shellcheck disable=SC2016 # CMake expands it
  echo 'include("${CMAKE_CURRENT_LIST_DIR}/../quick/cmake_install.cmake")' \
    >build/release/cmake_install.cmake
}

# build_program: build/release/bin/starling; a quick build, unless build/release is configured.
build_program() {
  if [ -f build/release/build.ninja ]; then
    build release starling
  else
    configure_quick
    build quick starling
    link_quick_build
  fi
}

# configure_optimised: the optimised build; one that has tests keeps them.
configure_optimised() {
  [ -f build/release/build.ninja ] || configure release "${options_program[@]}"
  configure release -DSTARLING_QUICK=OFF -DCMAKE_BUILD_TYPE=Release
}
