#!/usr/bin/env bash
# What was compiled on one release of Debian is rejected on the other: the packages by apt, and the
# library in the archive by find_package.
# Usage: other_release_test.sh BUILD_FOLDER      after packages_test.sh
set -euo pipefail
build=$1
here=$(dirname "$(readlink -f "$0")")
"$here/bare_root.sh" possible

other=13
[ "$("$here/bare_root.sh" own_release)" = 12 ] || other=12
"$here/bare_root.sh" make_once "$build/bare/debian$other" $other
export OUTSIDE=$build/packages
"$here/bare_root.sh" run "$build/bare/debian$other" "$build/bare/other" <<'END'
set -x
cd /root
apt-get -qq update
for package in /outside/*.deb; do
  if apt-get install --simulate "$package" >answer 2>&1; then exit 1; fi
  grep 'Depends: ' answer
done

apt-get -qq install --yes --no-install-recommends cmake make >/dev/null
tar --extract --file /outside/starling-*.tar.gz
cat >CMakeLists.txt <<'PROJECT'
cmake_minimum_required(VERSION 3.25)
project(user NONE)
find_package(Starling 0.1 REQUIRED)
PROJECT
if cmake -B build -DStarling_DIR="$(echo /root/starling-*/lib/cmake/Starling)" 2>answer; then
  exit 1
fi
tr -s '\n ' ' ' <answer | grep 'compiled against the libraries of'
END
