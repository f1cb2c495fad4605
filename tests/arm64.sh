#!/usr/bin/env bash
# An optional job: cross-builds the program for arm64, as build/arm64/starling, and runs it under
# emulation as the gateway of an amd64 swarm. As root, after deploy/quickstart.sh.
# The :arm64 packages go into a Debian of their own in build/arm64/root, not into this machine's.
# That is Debian 14, whose cross compiler is GCC 16. Its CMake is too old, so PyPI's is used.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

root=$PWD/build/arm64/root
packages=(g++-aarch64-linux-gnu qemu-user)
for package in "${packages_build[@]}"; do
  case $package in
    binutils | ccache | cyclonedds-*) ;;
    # Headers and sources, the same for every processor.
    librust-* | libcli11-dev | libmsgpack-cxx-dev | libboost-dev) packages+=("$package") ;;
    lib* | zlib* | prometheus* | wabt) packages+=("$package:arm64") ;;
    *) packages+=("$package") ;;
  esac
done
install_missing mmdebstrap qemu-user-static
tools=$(deploy/environment.sh deploy/python/wheel_tools.txt)
cmake=/opt/cmake/data/bin/cmake
if [ ! -d "$root/source" ]; then
  rm -rf "$root" && mkdir -p "$root"
  mmdebstrap --variant=apt --architectures=amd64,arm64 --include="${packages[*]}" forky "$root"
  "$tools/bin/pip" install --quiet --target "$root/opt" cmake
  mkdir "$root/source"
fi
git ls-files -z | tar --null -T - -c | tar -x -C "$root/source"
chroot "$root" $cmake -G Ninja -S /source -B /build "${options_program[@]}" \
  -DSTARLING_ROS=OFF --toolchain /source/deploy/toolchains/aarch64.cmake
chroot "$root" $cmake --build /build --target starling
cp "$root/build/bin/starling" build/arm64/
"$tools/bin/python" tests/integration/arm64_test.py build/release/bin/starling "$root"
