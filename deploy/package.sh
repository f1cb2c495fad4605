#!/usr/bin/env bash
# Packages for this release of Debian and an archive, with SHA-256 sums and a bill of materials, in
# build/release/packages; with --python also the Python package, for Debian and as a wheel.
# An archive that is made on Debian 12 runs on any Linux with glibc 2.35 or later.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

install_missing "${packages_build[@]}" "${packages_package[@]}"
use_debian_compiler
configure_optimised
if [ "${1:-}" = --python ]; then
  install_missing "${packages_python[@]}"
  configure release -DSTARLING_PYTHON=ON
fi
build release starling_installed
rm -rf build/release/packages
(cd build/release && cpack >&2)
[ "${1:-}" != --python ] || /usr/bin/python3 deploy/python/make_wheel.py build/release >&2
ls build/release/packages
