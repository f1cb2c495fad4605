#!/usr/bin/env bash
# Fills TOOLS for `engines.py kubernetes`: Kubernetes from conda-forge, and the images of
# deploy/containers, built from this build's package and wheel on a Debian that is made here.
# Usage: set_up.sh BUILD_FOLDER TOOLS
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
bare_root=$here/../install/bare_root.sh
"$bare_root" possible
if ! command -v micromamba >/dev/null; then
  echo 'skipped: this needs micromamba, for the programs of Kubernetes'
  [ -z "${CI:-}" ] && exit 77 || exit 1
fi
build=$(realpath "$1")
mkdir -p "$2"
tools=$(realpath "$2")
[ -x "$tools/programs/bin/kubelet" ] ||
  micromamba create --quiet --yes --prefix "$tools/programs" --channel conda-forge \
    kubernetes-{server,node,client}=1.34 etcd coredns prometheus  # Debian's cannot discover pods
release=$("$bare_root" own_release)
for one in "$release" 13; do "$bare_root" make_once "$tools/debian$one" "$one"; done

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
cpack --config "$build/CPackConfig.cmake" -G DEB -D CPACK_STARLING_TRIAL=ON \
  -D CPACK_COMPONENTS_ALL=program -D CPACK_DEBIAN_COMPRESSION_TYPE=gzip -B packages
"$here/../../../deploy/python/make_wheel.py" --trial "$build" packages
version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$build/CMakeCache.txt")
images() { unshare --mount buildah --root "$scratch/store" --runroot "$scratch/run" "$@"; }
image_from() {
  images build --pull-never --isolation chroot --file "$here/../../../deploy/containers/$1" \
    "${@:2}" packages
}

rm -f "$tools"/*.tar
pause=$(images from scratch)
images copy "$pause" /usr/bin/catatonit /pause
images config --entrypoint '["/pause", "-P"]' "$pause"
images commit "$pause" "docker-archive:$tools/pause.tar:localhost/pause:1"
for one in "$release" 13; do
  debian=$(images from scratch)
  images add "$debian" "$tools/debian$one" /
  images config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$debian"
  images commit "$debian" "debian:$one-slim"
done
image_from Containerfile --build-arg "DEBIAN_RELEASE=$release" --tag "starling:$version"
# As an image for training, this has its own Python and PyTorch. PyPI's would add 5 GB for GPUs.
image_from Containerfile.python --build-arg BASE=debian:13-slim \
  --build-arg APT_PACKAGES='python3-pip python3-torch' --tag "starling:$version-python"
for tag in "$version" "$version-python"; do
  images push "starling:$tag" "docker-archive:$tools/starling-$tag.tar:starling:$tag"
done
chmod -R a+rX "$tools/programs" "$tools"/*.tar
