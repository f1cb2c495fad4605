#!/usr/bin/env bash
# Packages for this release of Debian and an archive, with SHA-256 sums and a bill of materials, in
# build/release/packages; with --python also the wheel. All have the compiler's C++ library inside.
# An archive that is made on Debian 12 runs on any Linux with glibc 2.35 or later.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

require_toolchains c++ cmake python
install_missing "${packages_build[@]}" "${packages_package[@]}"
tools=$(deploy/environment.sh deploy/python/wheel_tools.txt)
export PATH=$tools/bin:$PATH
configure_optimised
[ "${1:-}" != --python ] || configure release -DSTARLING_PYTHON=ON
build release starling_installed
rm -rf build/release/packages
(cd build/release && cpack >&2)
[ "${1:-}" != --python ] || deploy/python/make_wheel.py build/release >&2
ls build/release/packages
