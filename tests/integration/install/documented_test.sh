#!/usr/bin/env bash
# What the documents tell a newcomer to type, typed as it stands there into a Debian with nothing
# installed. What compiles gets the toolchains first, in the same way.
# The block of commands follows the line <!-- run: NAME -->; where several documents
# have it, they agree.
# Usage: documented_test.sh NAME SOURCE_FOLDER BUILD_FOLDER [12|13]     (default: this release)
#   NAME: clone, tests, archive, package, library, wheel or pip
# Exit status 77: this machine cannot make such a Debian. Where CI is set that is a failure.
set -euo pipefail
name=$1 source=$2 build=$3
here=$(dirname "$(readlink -f "$0")")
"$here/bare_root.sh" possible
release=${4:-$("$here/bare_root.sh" own_release)}

# block FILE MARKER: the first block after that line.
block() {
  awk -v marker="$2" '$0 == marker { found = 1 }
    found && /^```/ { if (inside) exit; inside = 1; next } inside' "$1"
}
script='' documents=("$source"/README.md "$source"/docs/guides/*.md)
for document in "${documents[@]}"; do
  found=$(block "$document" "<!-- run: $name -->")
  [ -z "$found" ] && continue
  if [ -n "$script" ] && [ "$script" != "$found" ]; then
    printf '%s says otherwise than another document:\n%s\n' "$document" "$found"
    exit 1
  fi
  script=$found
done
[ -n "$script" ] || { echo "no document has commands after <!-- run: $name -->" && exit 1; }

guide=$source/docs/guides/installing.md
toolchains=$(block "$guide" '<!-- run: toolchains -->')
if [[ $name$release =~ ^(clone|tests|library|pip|wheel12) ]] && ! command -v micromamba >/dev/null
then
  echo 'skipped: this needs micromamba, for the toolchains'
  [ -z "${CI:-}" ] && exit 77 || exit 1
fi
if [[ $name$release == wheel12 && $("$here/bare_root.sh" own_release) == 13 ]]; then
  echo 'skipped: what Debian 13 builds needs its glibc' && exit 77
fi

# download VERSION PACKAGE…: for that Python, from PyPI into a new OUTSIDE, where pip finds them.
download() {
  OUTSIDE=$build/bare/$name$release-files
  rm -rf "$OUTSIDE"
  "$source/deploy/environment.sh" "$source/deploy/python/wheel_tools.txt" >/dev/null
  "$source/build/environments/wheel_tools/bin/pip" download --quiet --dest "$OUTSIDE" \
    --only-binary :all: --python-version "$@"
}
with_source='tar --directory /outside --exclude ./build --exclude ./runs --exclude ./.git \
  --create . | tar --extract'
with_pip='export PIP_NO_INDEX=1 PIP_FIND_LINKS=/outside'

# shellcheck disable=SC2016 # these are expanded in the bare Debian
case $name in
  clone)
    OUTSIDE=$source
    before="$with_source"'
      if deploy/quickstart.sh --core 2>missing; then exit 1; fi
      grep "GCC 16.*conda-forge" missing
      '$toolchains
    after='
      test -s runs/quickstart/report.html
      test ! -e build/quick/bin/starling
      deploy/quickstart.sh
      build/release/bin/starling version | grep "quick build"
      cmake --install build/release --prefix /root/prefix --component program >/dev/null
      /root/prefix/bin/starling version
      build/release/bin/starling bench gossip --nodes 10 2>&1 | grep "warning.*quick build"
      (cd build/quick && cpack 2>&1 || true) | grep "This is a quick build"'
    ;;
  tests)  # the second of the README's two commands, after the first
    OUTSIDE=$source
    before="$with_source
      $toolchains
      $(block "$guide" '<!-- run: clone -->')
      test -s runs/quickstart/report.html
      tests/run.sh --core
      test ! -e build/quick/actors/libstarling_actors.a"
    after='
      build/release/bin/starling version | grep "quick build"
      tests/run.sh --group slow'
    ;;
  archive)
    OUTSIDE=$build/packages
    before='cp /outside/starling-*.tar.gz .'
    after='starling version | grep -w optimised'
    ;;
  package)
    OUTSIDE=$build/packages
    before='cp /outside/*.deb .'
    # Then a table of the newcomer's own, which the program has never seen.
    after='
      [ -z "$(command -v cc c++ gcc)" ]
      awk "BEGIN { srand(7); OFS = \",\"; print \"length,width,kind\"
        for (i = 0; i < 600; i++) { k = i % 3; print k * 2 + rand(), 5 - k + rand(), k } }" >own.csv
      sed -e "s/^  kind: digits.*/  kind: csv\n  path: own.csv/" -e "/samples:/d" \
        -e "s/layers: .*/layers: [2, 16, 3]/" swarm.yaml >own.yaml
      starling run own.yaml --json own.json
      grep -q "\"stopped_by\": *\"rounds_done\"" own.json'
    ;;
  library)
    OUTSIDE=$build/packages
    before="cp /outside/*.deb .
      $toolchains"
    after='
      test -s /usr/include/starling/starling.hpp.gch
      apt remove starling-dev
      test ! -e /usr/include/starling'
    ;;
  wheel)  # Debian 13 has a Python that is new enough, and Debian 12 gets the oldest that is
    version=3.13 before='apt update && apt install --no-install-recommends python3-venv'
    if [ "$release" = 12 ]; then
      version=3.12 before='apt update && apt install --no-install-recommends ca-certificates
        micromamba create --yes --prefix /opt/python --channel conda-forge python=3.12
        ln -s /opt/python/bin/python3 /usr/local/bin/'
    fi
    download $version numpy
    cp "$build"/packages/*.whl "$OUTSIDE"
    before+="
      $with_pip"'
      cp /outside/starling-*.whl .
      [ -z "$(command -v cc c++ gcc; find /usr/lib -name "libopenblas*" -o -name "libcaf*")" ]
      SECONDS=0'
    after='
      echo "from the wheel to a trained model: $SECONDS s"
      [ $SECONDS -lt 60 ]'
    ;;
  pip)
    download "$(<"$source/.python-version")" numpy scikit-build-core cmake ninja
    tar --directory "$source" --exclude ./build --exclude ./runs --exclude ./.git \
      --create --file "$OUTSIDE/source.tar" .
    # The first attempt must fail, with a command that installs all that is missing.
    before="$toolchains
      $with_pip
      mkdir -p ${source@Q} && cd ${source@Q}"'
      tar --extract --file /outside/source.tar
      apt install ccache
      python3 -m venv /root/first
      if /root/first/bin/pip install . >/root/first.log 2>&1; then exit 1; fi
      eval "$(grep -x " *apt-get install .*libcaf-dev.*" /root/first.log)"'
    after='
      cd /
      starling version | grep -w optimised
      python -c "import starling; assert starling.Swarm(nodes=4).train(rounds=5).accuracy > 0.5"'
    ;;
esac
export OUTSIDE
"$here/bare_root.sh" make_once "$build/bare/debian$release" "$release"
"$here/bare_root.sh" run "$build/bare/debian$release" "$build/bare/$name$release" <<END
echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/90yes
mkdir /root/work && cd /root/work
$before
set -x
$script
$after
END
