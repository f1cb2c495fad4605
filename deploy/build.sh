#!/usr/bin/env bash
# Installs what is missing and builds the fully optimised program, build/release/bin/starling.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

require_toolchains c++ cmake
install_missing "${packages_build[@]}"
configure_optimised
build release starling
build/release/bin/starling version
