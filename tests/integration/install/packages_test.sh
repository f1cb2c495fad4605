#!/usr/bin/env bash
# Makes the packages, and holds them to what the guide promises about them.
# Usage: packages_test.sh BUILD_FOLDER
set -euo pipefail
wheel=$(dirname "$(readlink -f "$0")")/../../../deploy/python/make_wheel.py
cd "$1"
rm -rf packages
cpack
cd packages
[ ! -d ../python ] || "$wheel" .. .
ls -l
sha256sum --check SHA256SUMS
# Every file has its sum: the packages, the archive, the bill of materials and the wheel.
diff <(cut -d ' ' -f 3 SHA256SUMS | sort) \
  <(find . -maxdepth 1 -type f ! -name SHA256SUMS -printf '%f\n' | sort)

dpkg-deb --info starling_*.deb
dpkg-deb --field starling_*.deb Depends | grep -q 'libopenblas0.*libsodium23'
[ "$(dpkg-deb --field starling_*.deb Depends | grep --count -- '-dev')" -eq 0 ]
# Each library of starling-dev has both bounds. A security update fits, and a new version does not.
dpkg-deb --field starling-dev_*.deb Depends | sed 's/, /\n/g' >depends
diff <(sed -n 's/ (>= .*//p' depends) <(sed -n 's/ (<< .*//p' depends)
[ "$(grep -v '(' depends | xargs)" = 'binutils libc6-dev pkg-config' ]
# fits PACKAGE VERSION
fits() {
  dpkg --compare-versions "$2" ge "$(sed -n "s/^$1 (>= \(.*\))/\1/p" depends)" &&
    dpkg --compare-versions "$2" lt "$(sed -n "s/^$1 (<< \(.*\))/\1/p" depends)"
}
for package in libcaf-dev libzip-dev zlib1g-dev; do
  version=$(dpkg-query --show --showformat='${Version}' $package)
  fits $package "$version"
  fits $package "$version+deb99u1"
  if fits $package "${version%-*}.1-1" || fits $package "${version%-*}~rc1-1"; then exit 1; fi
done
openssl=$(dpkg-query --show --showformat='${Version}' libssl-dev | cut -d . -f 1,2)
fits libssl-dev "$openssl.999-1~deb99u1"
if fits libssl-dev "${openssl}1.0-1"; then exit 1; fi

dpkg-deb --contents starling_*.deb | grep -F starling/third-party/librust-blake3-dev/copyright
# Files that only packing adds: licences, and the libraries that archive_test.sh looks at.
installed() { grep -vE '/$|/third-party/|lib/starling/.*\.so\.'; }
# The same file in both could not be installed.
files() { dpkg-deb --fsys-tarfile "$1" | tar --list | installed | sed 's,^\./usr/,,' | sort; }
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
for file in starling-torch_*.deb; do
  [ ! -f "$file" ] || files "$file" >>others
done
sort program development others >both
tar --list --file starling-*.tar.gz | installed | sed 's,^[^/]*/,,' | sort | diff both -
cmake --install .. --prefix "$PWD/prefix" >/dev/null
(cd prefix && find . -type f ! -name '*.gch' | sed 's,^\./,,' | sort) | diff both -
prefix/bin/starling version | grep -w optimised

python3 - <<'END'
import glob, json
parts = json.load(open(glob.glob("*.cdx.json")[0], encoding="utf-8"))["components"]
names = {part["name"] for part in parts}
for name in "librust-blake3-dev", "libopenblas0-pthread", "libcaf-dev", "libgfortran5":
    assert name in names, (name, names)
assert "gcc-runtime" in names and "libstdc++6" not in names, names
assert "doctest-dev" not in names, "the tests are not inside"
print(len(parts), "packages inside or linked with")
END
rm -rf prefix depends program development others both
