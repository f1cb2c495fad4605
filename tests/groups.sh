# shellcheck shell=bash disable=SC2034,SC2154
# The groups of tests that the default suite leaves out, and the order in which CI runs them.
# A test is in a group by its CTest label, a doctest case by its test suite.
# Sourced after deploy/packages.sh.

groups=()
declare -A group_minutes group_paths group_packages group_options

# group NAME MINUTES PATHS PACKAGES [CMAKE_OPTIONS]
# MINUTES is its time on two cores after the default suite, PATHS an extended regular expression
# for the files whose change makes CI run it early.
group() {
  groups+=("$1")
  group_minutes[$1]=$2
  group_paths[$1]=$3
  group_packages[$1]=$4
  group_options[$1]=${5:-}
}

# needs_optimised NAME: whether the group makes packages, or computes too much for the quick build.
needs_optimised() { [[ $1 =~ ^(wheel|install|soak|benchmarks)$ ]]; }

# What the groups under sanitizers build, and which unit tests they run besides their own tests.
declare -A sanitized_targets=(
  [asan]="starling planted $(echo {messages,transports,aggregation,optimizers,actors,deploy}_tests)"
  [tsan]='starling planted deploy_tests'
  [fuzz]=fuzz_targets)
declare -A sanitized_labels=([asan]='^tests/' [tsan]='^tests/deploy/(embedding|library)/')

# minutes_needed NAME: the group's time, with that of the optimised build if it is still to be made.
minutes_needed() {
  local build_minutes=0
  if needs_optimised "$1" && [ ! -f build/release/build.ninja ]; then build_minutes=35; fi
  echo $((${group_minutes[$1]} + build_minutes))
}

# group_order TURN CHANGED_FILES: prints the groups after `shipped`, rotated by TURN. First comes
# the one whose turn it is, so that long groups run too; then those that the files touch; then the
# rest.
group_order() {
  local first=$((2 + $1 % (${#groups[@]} - 2))) name touched=() others=()
  for name in "${groups[@]:first+1}" "${groups[@]:2:first-2}"; do
    if grep -qE "${group_paths[$name]}" <<<"$2"; then touched+=("$name"); else others+=("$name"); fi
  done
  echo "${groups[first]}" "${touched[@]}" "${others[@]}"
}

# CI always runs the first two.
group slow 16 . ''
group shipped 10 . "curl iproute2 ${packages_package[*]}"
python_paths='^(deploy/(python|library|config)|examples/(python|flower)|actors/.*/(task|calls))/'
python_paths+='|^tests/python/|^README|^docs/guides/(python|flower)'
group python 3 "$python_paths" ''
group pytorch 35 "$python_paths|/scripts?/|^optimizers/(networks|datasets/text)/|^examples/gpt2/" ''
group programs 6 \
  '^(tests/)?(optimizers/(programs|onnx)|actors/program)/|/programs/|/sources/|study' \
  "chromium libreadstat1 postgresql $(echo r-cran-{survival,haven,mass,sandwich})"
group knowledge 4 \
  '^(tests/)?(actors/network/peer|optimizers/(vectors|onnx)|deploy/javascript)/|/knowledge/' \
  'chromium iproute2'
group wheel 17 \
  '^(pyproject|cmake/|CMake|deploy/(python/|(environment|packages)\.sh)|tests/python/wheel/)' \
  "${packages_package[*]}"
group torch 2 \
  '^optimizers/.*/(torch|models|gradient)/|/torch_test' \
  'libtorch-dev' \
  -DSTARLING_TORCH=ON
group devices 40 \
  '^(tests/)?optimizers/.*/(devices|kernels)/|^(tests/\w+|actors/core)/device' \
  'libclblast1 pocl-opencl-icd oclgrind libclblast-dev opencl-c-headers'
group formal 2 \
  '^(tests/formal|aggregation/secure|actors/core/round|messages/security)/' \
  ''
group serve 5 \
  '^actors/jobs/|^deploy/(server|jobs|systemd|monitoring|containers)/|/(serve|schedulers|http)/' \
  'curl chromium strace systemd'
group toolchains 5 \
  '^actors/jobs/sandbox/|^deploy/server/|^examples/jobs/|^docs/guides/tasks|/integration/serve/' \
  'emscripten rustc libstd-rust-dev-wasm32 nginx-light curl'
group federation 9 \
  'federation|^deploy/(monitoring|server/live)/|/_site_run|/_isolation/' \
  'chromium iproute2 nftables nginx-light systemd systemd-container tinyproxy-bin'
group ssh 2 \
  '^deploy/(fleet|cli/fleet)/|/fleet_test' \
  'openssh-client openssh-server iproute2'
group clusters 30 \
  '^deploy/(fleet|cli/fleet|containers|monitoring)/|^actors/metrics/|/integration/clusters/' \
  "slurmctld slurmd slurm-client munge catatonit iproute2 iptables procps \
    mmdebstrap buildah runc containerd containernetworking-plugins ${packages_package[*]}"
group life_cycle 30 \
  '^actors/(core/checkpoint|network/agreement)/|^deploy/library/(state|resume)/|/life_cycle/' \
  'slurmctld slurmd slurm-client munge catatonit iproute2 iptables procps'
network_paths='^(transports|actors/network/host)/|/(nat|network|listening)_test|/emulated_network'
group network 14 \
  "$network_paths|/integration/healing/" \
  'iproute2 iptables nftables miniupnpd'
firmware_paths='firmware|c_agent|anywhere|/gateway/'
group firmware 15 \
  "$firmware_paths|^(messages|transports/(radio|framing)|optimizers/embedded|actors/edge)/" \
  "${packages_firmware[*]} mosquitto libmosquitto1 \
libmsgpack-dev iproute2 ${packages_firmware_riscv[*]} arduino-builder xxd direwolf"
group robots 3 \
  '/(ros|robots|reinforcement)/|/ros\.txt$' \
  'iproute2 libfastrtps-dev'
group docs 3 \
  '^(docs/|[A-Z]+\.md|deploy/(site|reference|environment)\.sh|tests/integration/docs/)' \
  'chromium doxygen'
group options 10 \
  'CMakeLists\.txt$|^cmake/(Starling(Library|Modules|Units)|units|modules)|registry|/left_out' \
  ''
group soak 15 \
  '^(actors|aggregation|optimizers|transports|messages|deploy/library|tests)/' \
  ''
group benchmarks 45 \
  '^(deploy/experiments/bench|docs/benchmarks|tests/(integration/)?benchmarks)/|/bench_' \
  "${packages_firmware[*]} ${packages_firmware_riscv[*]}"
group asan 50 '^cmake/(unchecked|.*[sS]anitize)|^tests/sanitizers/' libclang-rt-22-dev
group tsan 30 '^actors/core/spawn/|^messages/threads/|^tests/sanitizers/' libclang-rt-22-dev
group fuzz 45 '^tests/fuzz/' libclang-rt-22-dev
group install 28 \
  '^(cmake/|CMake|pyproject|README|deploy/[a-z]+\.sh|docs/guides/installing)|/install/|/fetch' \
  "mmdebstrap libtorch-dev ${packages_package[*]}"
group debian13 45 \
  '^deploy/packages\.sh' \
  mmdebstrap
