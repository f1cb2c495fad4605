#!/usr/bin/env bash
# Builds CAF's three libraries with ThreadSanitizer, which cannot follow an actor from one thread to
# the next in a library that is not instrumented. The source is that of Debian's package.
# Usage: build_caf.sh FOLDER      leaves FOLDER/libcaf_{core,io,openssl}.a
set -euo pipefail
mkdir -p "$1"
cd "$1"
[ ! -f libcaf_openssl.a ] || exit 0

# The system's sources, read as deb-src into lists of our own.
mkdir -p sources lists/partial
for file in /etc/apt/sources.list /etc/apt/sources.list.d/*; do
  grep -qsE '/debian/?( |$)' "$file" || continue
  sed -E 's/^Types:.*/Types: deb-src/; s/^deb /deb-src /' "$file" >"sources/${file##*/}"
done
apt=(apt-get -qq -o Dir::Etc::SourceList=/dev/null -o "Dir::Etc::SourceParts=$PWD/sources"
  -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD/cache" -o "APT::Sandbox::User=$(id -un)")
"${apt[@]}" update
# apt checks the archive against the signed list. Debian's own files beside it are not needed.
"${apt[@]}" source --download-only --tar-only actor-framework || compgen -G '*.orig.tar.gz'
tar -xf ./*.orig.tar.gz --strip-components=1

# One unit for each library, against the installed headers. The macros of ripemd_160 come last.
for part in core io openssl; do
  find "libcaf_$part/src" -name '*.cpp' | sort | sed -e /ripemd_160/'{h;d}' -e \$G |
    sed -n 's/..*/#include "&"/p' >"$part.cpp"
done
sed -i '/native_socket.cpp/i #define port_of port_of_native_socket' io.cpp  # two files define it
for part in core io openssl; do [ -f $part.o ] || echo $part.cpp; done |
  xargs -r -P "$(nproc)" -n 1 clang++-22 -std=c++17 -O1 -g1 -fPIC -w -fsanitize=thread -c
for part in core io openssl; do ar rcs "libcaf_$part.a" "$part.o"; done
