#!/usr/bin/env bash
# Builds the C++ API reference alone, in build/reference/html. deploy/site.sh builds the whole site.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

install_missing doxygen
mkdir -p build
doxygen docs/Doxyfile
echo "$PWD/build/reference/html/index.html"
