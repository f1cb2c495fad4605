#!/usr/bin/env bash
# Installs what is missing and builds the agent's images: build/firmware/BOARD/PROFILE.elf and .bin.
# Usage: deploy/firmware/build.sh [OPTION]… [BOARD]…   (default: every board)
#   --profile NAME   embedded_min or embedded_alloc alone
#   --parameters N   room for a model of so many (default: 2560)
#   --samples FILE   compiles a table in: inputs from -4 to 4, then the class
#   --sodium DIR     the sources of libsodium 1.0.18 (default: fetches the distribution's)
#   --symmetric      without those: embedded_min alone, with a cipher of Starling's own
#   --out DIR        instead of build/firmware
set -euo pipefail
root=$(realpath "$(dirname "$(readlink -f "$0")")/../..")
# shellcheck source=deploy/packages.sh
source "$root/deploy/packages.sh"

known=()
for file in "$root"/deploy/firmware/boards/*/board.cmake; do
  known+=("$(basename "$(dirname "$file")")")
done
boards=() target=all parameters=0 samples='' sodium='' symmetric='' out=$root/build/firmware
refuse() { say "$*" && exit 2; }
while [ $# -gt 0 ]; do
  word=$1
  shift
  case $word in
    --profile) target=${1:-} ;;
    --parameters) parameters=${1:-} ;;
    --samples) samples=$(realpath -e "${1:-}") ;;
    --sodium) sodium=$(realpath -e "${1:-}") ;;
    --out) out=$(realpath -m "${1:-}") ;;
    --symmetric) symmetric=yes && continue ;;
    -h | --help) sed -n '2,/^set/{/^#/s/^# \{0,1\}//p}' "$0" && exit 0 ;;
    *)
      [[ " ${known[*]} " == *" $word "* ]] || refuse "$word is not an option or board (${known[*]})"
      boards+=("$word") && continue
      ;;
  esac
  shift || refuse "$word needs a value"
done
[[ $parameters =~ ^(0|[1-9][0-9]*)$ ]] || refuse "--parameters: $parameters is not an integer"
[[ $target =~ ^(all|embedded_min|embedded_alloc)$ ]] ||
  refuse "--profile: $target is neither embedded_min nor embedded_alloc"
[ ${#boards[@]} -gt 0 ] || boards=("${known[@]}")

# From where this machine has its packages, with lists of its own: nothing of the system changes.
fetch_sodium() (
  work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT && cd "$work" && mkdir -p lists/partial || exit
  codename=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  # shellcheck disable=SC2016
  apt-get indextargets --no-release-info --format 'deb-src $(REPO_URI) $(RELEASE) main' \
    'Component: main' | grep -E " $codename(-security)? main\$" | LC_ALL=C sort -u >places
  apt=(apt-get -qq -o "Dir::Etc::sourcelist=$work/sources.list" -o Dir::Etc::sourceparts=-
    -o "Dir::State::lists=$work/lists" -o "Dir::Cache=$work" -o "APT::Sandbox::User=$(id -un)")
  mapfile -t places <places
  for place in "${places[@]}"; do  # security updates sort first
    printf '%s\n' "$place" >sources.list
    { "${apt[@]}" update && "${apt[@]}" source libsodium; } >>log 2>&1 || continue
    mkdir -p "$(dirname "$1")" && mv libsodium-*/ "$1" && exit
  done
  [ ! -f log ] || cat log >&2
  exit 1
)

(cd "$root" && require_toolchains cmake python)
install_missing "${packages_firmware[@]}"
[[ " ${boards[*]} " != *" rv32imc "* ]] || install_missing "${packages_firmware_riscv[@]}"
if [ -z "$sodium$symmetric" ]; then
  sodium=$root/build/firmware/libsodium
  if [ ! -d "$sodium" ] && ! fetch_sodium "$sodium"; then
    say "libsodium's source package could not be fetched. Name a copy with --sodium DIR, or build"
    say "the symmetric profile, embedded_min, without it: $0 --symmetric"
    exit 1
  fi
fi
for board in "${boards[@]}"; do
  say "building for $board, into $out/$board"
  cmake -G Ninja -S "$root/deploy/firmware" -B "$out/$board" "-DBOARD=$board" "-DSODIUM=$sodium" \
    "-DPARAMETERS=$parameters" "-DSAMPLES=$samples" >/dev/null
  cmake --build "$out/$board" --target "$target" -- --quiet >&2
done
