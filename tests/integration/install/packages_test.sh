#!/usr/bin/env bash
# Makes the packages, and holds them to what the guide promises about them.
# Usage: packages_test.sh BUILD_FOLDER
set -euo pipefail
wheel=$(dirname "$(readlink -f "$0")")/../../../deploy/python/make_wheel.py
cd "$1"
rm -rf packages
cpack
cd packages
# The same as what the Python package has, with the libraries beside it.
[ ! -d ../python ] || /usr/bin/python3 "$wheel" .. .
ls -l
sha256sum --check SHA256SUMS
# Every file has its sum: the packages, the archive, the bill of materials and the wheel.
diff <(cut -d ' ' -f 3 SHA256SUMS | sort) \
  <(find . -maxdepth 1 -type f ! -name SHA256SUMS -printf '%f\n' | sort)

dpkg-deb --info starling_*.deb
dpkg-deb --field starling_*.deb Depends | grep -q 'libopenblas0.*libsodium23'
[ "$(dpkg-deb --field starling_*.deb Depends | grep --count -- '-dev')" -eq 0 ]
# The same file in both could not be installed.
files() { dpkg-deb --fsys-tarfile "$1" | tar --list | grep -v '/$' | sed 's,^\./usr/,,' | sort; }
files starling_*.deb >program
files starling-dev_*.deb >development
cat program
for text in man/man1/starling.1.gz bash-completion/completions/starling \
  zsh/vendor-completions/_starling fish/vendor_completions.d/starling.fish; do
  grep -qx "share/$text" program
done
[ -z "$(comm -12 program development)" ]
# The archive has what all have, and so does an installation.
: >others
for file in python3-starling_*.deb starling-torch_*.deb; do
  [ ! -f "$file" ] || files "$file" >>others
done
if [ -d ../python ]; then
  dpkg-deb --field python3-starling_*.deb Depends | grep -q 'python3-numpy.*libcaf-core'
  diff <(sed -n 's,^lib/python3/dist-packages/starling/,,p' others | sort) \
    <({ find "${wheel%/*}/starling" -name '*.py' -printf '%P\n'
      printf '%s\n' _native.abi3.so _native.pyi py.typed; } | sort)
fi
sort program development others >both
tar --list --file starling-*.tar.gz | grep -v '/$' | sed 's,^[^/]*/,,' | sort | diff both -
cmake --install .. --prefix "$PWD/prefix" >/dev/null
(cd prefix && find . -type f ! -name '*.gch' | sed 's,^\./,,' | sort) | diff both -
prefix/bin/starling version | grep -w optimised

python3 - <<'END'
import glob, json
parts = json.load(open(glob.glob("*.cdx.json")[0], encoding="utf-8"))["components"]
names = {part["name"] for part in parts}
for name in "librust-blake3-dev", "libopenblas0-pthread", "libcaf-dev", "libboost1.74-dev":
    assert name in names, (name, names)
assert "doctest-dev" not in names, "the tests are not inside"
print(len(parts), "packages inside or linked with")
END
rm -rf prefix program development others both
