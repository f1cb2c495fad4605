#!/usr/bin/env bash
# Installs a build into PLACE/prefix and its wheel into PLACE/python, packs it, and runs what was
# packed.
# Usage: pack.sh BUILD_FOLDER PLACE
set -euo pipefail
build=$1 place=$2
source=$(dirname "$(readlink -f "$0")")/../../..
rm -rf "$place"
mkdir -m 700 "$place"
cd "$place"

# This build has all targets, so a file that deploy/package.sh would lack only shows in the graph.
ninja -C "$build" -t targets all | cut -d : -f 1 | sort -u >built
ninja -C "$build" -t graph starling_installed | grep -oP 'label="\K[^"]+' | sort -u >needed
find "$build" -name cmake_install.cmake -not -path '*/bare/*' -exec grep -h 'file(INSTALL' {} + |
  grep -oP "\"\Q$build\E/\K[^\"]+" | sort -u | comm -12 - built >installed
grep -q libstarling_core.a installed
if comm -23 installed needed | grep .; then
  echo 'These are installed, but the target starling_installed does not build them.'
  exit 1
fi

cmake --install "$build" --prefix prefix >/dev/null
cpack --config "$build/CPackConfig.cmake" -D CPACK_STARLING_TRIAL=ON -B "$place/packages"
"$source/deploy/python/make_wheel.py" --trial "$build" packages
"$source/build/environments/wheel_tools/bin/pip" install --quiet --no-deps --no-compile \
  --root-user-action ignore --target python packages/*.whl
(cd packages && sha256sum --check SHA256SUMS)
mkdir archive debian
tar --extract --file packages/starling-*.tar.gz --directory archive --strip-components 1
for package in packages/*.deb; do dpkg-deb --extract "$package" debian; done
version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$build/CMakeCache.txt")
for root in prefix archive debian/usr; do
  [ "$("$root/bin/starling" --version)" = "starling $version" ]
  [ "$(PKG_CONFIG_PATH=$root/lib/pkgconfig pkg-config --modversion starling)" = "$version" ]
done
for root in archive debian/usr; do
  [ "$(ldd "$root/bin/starling" | grep -cE '/lib/starling/lib(stdc\+\+|gcc_s)\.so')" -eq 2 ]
  grep -q 'GCC RUNTIME LIBRARY EXCEPTION' "$root"/share/doc/starling/third-party/gcc-runtime/*
done
[ "$(PYTHONPATH=python python3 -m starling --version)" = "starling $version" ]
rm -rf archive debian packages
