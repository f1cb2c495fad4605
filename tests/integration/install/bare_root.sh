#!/usr/bin/env bash
# A Debian with nothing installed, to begin where a user begins. Needs root and mmdebstrap.
# Usage: bare_root.sh make FOLDER [12|13]          from the package sources of this machine
#        bare_root.sh make_once FOLDER [12|13]     unless it exists
#        bare_root.sh possible                     status 77 if not here; 1 instead where CI is set
#        bare_root.sh own_release                  13 on Debian 13, otherwise 12
#        bare_root.sh run FOLDER COPY <SCRIPT      in a copy of it, which is removed again
# In the copy, /outside shows the folder that OUTSIDE names, read-only, and /ccache is the compile
# cache of this machine. Mounts and processes are in namespaces that end with this script.
set -euo pipefail

declare -A codenames=([12]=bookworm [13]=trixie)

possible() {
  local need
  for need in mmdebstrap:mmdebstrap unshare:util-linux; do
    if [ "$(id -u)" -ne 0 ] || ! command -v "${need%:*}" >/dev/null; then
      echo "skipped: this needs root, and apt-get install ${need#*:}"
      [ -z "${CI:-}" ] && exit 77 || exit 1
    fi
  done
}

own_release() {
  if grep -qx VERSION_CODENAME=trixie /etc/os-release; then echo 13; else echo 12; fi
}

# sources CODENAME: this machine's Debian mirrors, as lines for apt that name that release. Prints
# nothing on another distribution, where mmdebstrap then uses its default mirror.
sources() {
  local own
  own=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  # shellcheck disable=SC2016 # apt fills these in
  apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' \
    'Created-By: Packages' 'Origin: Debian' | sed -n "s/ ${own:-none}/ $1/p"
}

make() {
  local root=$1 codename=${codenames[${2:-12}]:?the release is 12 or 13}
  [ -n "$(sources "$codename")" ] || apt-get -qq update
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  sources "$codename" >"$scratch/sources.list"
  # Proxies, and whatever else it takes to reach them.
  apt-config dump | grep -E '^Acquire::(http|https|ftp|Check-[A-Za-z-]*|Retries)(::| ")' \
    >"$scratch/apt.conf" || true
  rm -rf "$root"
  mkdir -p "$(dirname "$root")"
  set -- "$codename" "$root.partial"
  [ ! -s "$scratch/sources.list" ] || set -- "$@" "$scratch/sources.list"
  rm -rf "$root.partial"
  mmdebstrap --quiet --mode=root --variant=minbase --aptopt="$scratch/apt.conf" "$@"
  mv "$root.partial" "$root"
}

# Tests run in parallel: the first makes the root, and the others wait for it.
make_once() {
  mkdir -p "$(dirname "$1")"
  exec 9>"$1.lock"
  flock 9
  [ -d "$1" ] || "$0" make "$@" 9>&-
}

# Inside the namespaces: process 1, whose end is the end of all that it started.
enter() {
  local root=$1
  shift
  mount -t proc proc "$root/proc"
  mount -t sysfs -o ro sysfs "$root/sys"
  mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
  mount -t tmpfs tmpfs "$root/dev/shm"
  mkdir "$root/outside" "$root/ccache"
  [ -z "${OUTSIDE:-}" ] || mount --bind -o ro "$OUTSIDE" "$root/outside"
  local cache
  if cache=$(ccache --get-config cache_dir 2>/dev/null) && [ -d "$cache" ]; then
    mount --bind "$cache" "$root/ccache"
    set -- CCACHE_DIR=/ccache CCACHE_MAXSIZE="$(ccache --get-config max_size)" "$@"
  fi
  # What the guide installs the toolchains with.
  ! command -v micromamba >/dev/null || cp "$(command -v micromamba)" "$root/usr/local/bin/"
  cp /etc/hosts "$root/etc/hosts"
  # The authorities that this machine was told to trust, for the registries behind a proxy.
  cp -r /usr/local/share/ca-certificates "$root/usr/local/share/" 2>/dev/null || true
  # What Debian has given this machine before need not come over the network again: apt checks it.
  cp -l /var/cache/apt/archives/*.deb "$root/var/cache/apt/archives/" 2>/dev/null || true
  cat >"$root/tmp/script"
  env --ignore-environment --chdir="$root" "$@" \
    HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
    PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    chroot . bash -euo pipefail /tmp/script </dev/null
}

leave() {
  [ -z "$inside" ] || kill -KILL "$inside" 2>/dev/null || true
  # Who was killed may still hold a file for a moment.
  rm -rf --one-file-system "$copy" || { sleep 1 && rm -rf --one-file-system "$copy"; }
}

run() {
  local given=$1 name variables=()
  copy=$2
  # How this machine reaches the network, and the kernel of OpenBLAS that suits its processor.
  for name in http_proxy https_proxy no_proxy PIP_INDEX_URL PIP_CERT SSL_CERT_FILE \
    NODE_EXTRA_CA_CERTS OPENBLAS_CORETYPE OPENBLAS_L2_SIZE; do
    [ -z "${!name:-}" ] || variables+=("$name=${!name}")
  done
  rm -rf --one-file-system "$copy"
  inside=
  trap leave EXIT
  trap 'exit 143' INT TERM
  cp -a "$given" "$copy"
  # In the background, for only so does a signal reach this script meanwhile.
  unshare --mount --pid --fork --kill-child "$0" enter "$copy" "${variables[@]}" <&0 &
  inside=$!
  wait "$inside"
}

"$@"
