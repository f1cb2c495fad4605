# shellcheck shell=bash
# What archive_test.sh runs in each bare Debian, where /outside has the archive.
set -x
home='/opt/a directory: with spaces'
mkdir -p "$home" /root/work
cd /root/work || exit
tar --extract --file /outside/starling-*.tar.gz --directory "$home" --strip-components 1
ln -s "$home/bin/starling" /usr/local/bin/starling
starling version | grep -w optimised

: 'Only the C library comes from the system, and no part of it is in the archive.'
system='(ld-linux[^/]*|lib(c|m|dl|rt|pthread))\.so'
ldd "$home/bin/starling" | grep -F '=>' | grep -vE "/$system" >loaded
if grep -vF "=> $home/bin/../lib/starling/" loaded; then exit 1; fi
if find "$home" | grep -E "/$system"; then exit 1; fi

: 'Each of its libraries has a licence.'
licences=$home/share/doc/starling/third-party
grep -q libopenblas loaded
grep -qF libstdc++ loaded
while read -r library _; do
  package=$(awk -F '\t' -v library="$library" '$1 == library { print $2 }' \
    "$licences/libraries.tsv")
  test -s "$licences/$package/copyright"
done <loaded
test -s "$licences/Apache-2.0"
test -s "$licences/GPL-3"

: 'A swarm trains. archive_test.sh compares the hashes.'
starling config quickstart -o swarm.yaml
small=(--set data.samples=2000 --set strategy.local_steps=5)
starling run swarm.yaml "${small[@]}" --set rounds.max=5 --json result.json
grep -m 1 '"model_hash"' result.json

: 'Metrics are served.'
mkfifo progress
starling run swarm.yaml "${small[@]}" --set rounds.max=1000000 --metrics 127.0.0.1:0 2>progress &
exec 3<progress
port=''
while [ -z "$port" ]; do
  read -r -u 3 line
  [[ ! $line =~ metrics\ on\ port\ ([0-9]+) ]] || port=${BASH_REMATCH[1]}
done
read -r -u 3 line  # of the first round
exec 4<>"/dev/tcp/127.0.0.1/$port"
printf 'GET /metrics HTTP/1.0\r\n\r\n' >&4
grep '^starling_rounds_total ' <&4
kill -KILL $!

: 'A task is interpreted, and compiled once there is a C compiler.'
task=(starling job run --wasm "$home/share/starling/examples/jobs/primes.wat" --dataset numbers
  --seconds 1000)
seq 100000 >numbers
[ "$("${task[@]}" 2>engine || cat engine)" = 9592 ]
grep '^interpreter:' engine
apt-get -qq update
apt-get -qq install --yes --no-install-recommends gcc libc6-dev libssl3 >/dev/null
# This cc records the environment in which the program starts its children.
printf '#!/bin/sh\nenv >/root/work/environment\nexec /usr/bin/cc "$@"\n' >/usr/local/bin/cc
chmod +x /usr/local/bin/cc
[ "$("${task[@]}" 2>engine || cat engine)" = 9592 ]
grep '^compiled:' engine
grep -q '^PATH=' environment
if grep '^LD_' environment; then exit 1; fi

: 'Without its own OpenSSL it uses that of the system, as the guide says.'
rm "$home"/lib/starling/lib{ssl,crypto}.so.3
starling version
