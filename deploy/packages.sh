# shellcheck shell=bash disable=SC2034
# The packages of Debian 12 and 13 that Starling needs, and the steps that every script starts with.
# Sourced by scripts here and in tests/; the caller is in the root of the repository.

# What the program and the library are built with: all that quickstart.sh installs. `pip install`
# needs the first two lists, and brings CMake and Ninja itself.
packages_compiler=(g++ pkg-config)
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
  "${packages_compiler[@]}" cmake ninja-build ccache "${packages_libraries[@]}"
  "${packages_optional[@]}" cyclonedds-dev cyclonedds-tools
)
packages_python=(python3-dev python3-numpy python3-venv ca-certificates)  # of the Python package
packages_firmware=(  # the images, and what runs them
  cmake ninja-build python3 dpkg-dev libsodium-dev
  gcc-arm-none-eabi libnewlib-arm-none-eabi libstdc++-arm-none-eabi-dev qemu-system-arm
)
packages_firmware_riscv=(gcc-riscv64-unknown-elf picolibc-riscv64-unknown-elf qemu-system-misc)
# What the default test suite needs besides; tests/groups.sh has the packages of each group.
packages_test=(
  doctest-dev doxygen python3 prometheus openssl nodejs spin bubblewrap
  libonnx-testdata python3-onnx python3-pil python3-cryptography python3-yaml libreadstat1
)
packages_package=(dpkg-dev file patchelf python3)
packages_lint=(git python3 shellcheck flake8)  # and ESLint from npm, mypy from PyPI

# debian_codename: prints the codename of this system's release, such as bookworm.
debian_codename() { sed -n 's/^VERSION_CODENAME=//p' /etc/os-release; }

# The formatting, and the WebAssembly of the job examples, are those of clang 14, which Debian 13
# does not have. There, the checks that need it are skipped by name.
packages_clang=(clang-22 clang-tidy-22)
has_clang_14=
if [ "$(debian_codename)" != trixie ]; then
  has_clang_14=yes
  packages_test+=(clang-format-14)
fi

# The program without tests and examples, which need more packages.
options_program=(-DSTARLING_TESTS=OFF -DSTARLING_EXAMPLES=OFF)

say() { printf '== %s\n' "$*" >&2; }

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

# use_debian_compiler: for build/release, before it is configured for packages. The machines that
# install them have Debian's C++ library, and not that of a newer compiler.
use_debian_compiler() {
  local cache=build/release/CMakeCache.txt debian='(/usr)?/(bin|lib)/'
  [[ $(command -v "${CXX:-c++}") =~ ^$debian ]] || export CC=/usr/bin/cc CXX=/usr/bin/c++
  if [ -f $cache ] && ! grep -qE "^CMAKE_CXX_COMPILER:[A-Z]*=$debian" $cache; then
    say "packages need Debian's compiler, so build/release is configured anew"
    rm -rf $cache build/release/{CMakeFiles,build.ninja}
  fi
}
