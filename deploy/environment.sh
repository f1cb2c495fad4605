#!/usr/bin/env bash
# Creates or updates build/environments/NAME: a virtual environment with the newest releases on
# PyPI that NAME.txt allows, for the Python of .python-version or else another from 3.12.
# Prints its path.
# Usage: deploy/environment.sh FOLDER/NAME.txt
set -euo pipefail
requirements=$(realpath -e "${1:?usage: deploy/environment.sh FOLDER/NAME.txt}")
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

require_toolchains python
python=$(find_python)
environments=$PWD/build/environments
environment=$environments/$(basename "$requirements" .txt)
mkdir -p "$environments"
exec 9>"$environments/lock"
flock 9

# uv installs PyTorch several times as fast as pip does.
installer=$environments/uv
if [ ! -x "$installer/bin/uv" ]; then
  complete_python
  "$python" -m venv --clear "$installer" >&2
  "$installer/bin/pip" install --quiet uv >&2
fi
exec 9>"$environment.lock"  # a small environment does not wait for PyTorch
flock 9
# It reads neither pip's settings nor the system's certificates by itself.
index=${PIP_INDEX_URL:-$("$installer/bin/pip" config get global.index-url 2>/dev/null || true)}
[ -z "$index" ] || export UV_DEFAULT_INDEX=${UV_DEFAULT_INDEX:-$index}
export SSL_CERT_FILE=${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}
uv() { "$installer/bin/uv" "$@" --quiet --no-config >&2; }

[ "$environment/bin/python" -ef "$python" ] || uv venv --clear --python "$python" "$environment"
install=(pip install --python "$environment" --requirement "$requirements")
if ! uv "${install[@]}" --upgrade; then
  uv "${install[@]}" --offline
  say "could not look for newer releases: $environment keeps those that it has"
fi
echo "$environment"
