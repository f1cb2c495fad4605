"""Runs a swarm as real host processes, with signatures and mutual TLS, and measures it."""
import dataclasses
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).parents[2] / "integration"))
import hosts  # noqa: E402

MIB = 1 << 20
# A documentation address (RFC 5737). Hosts treat it as another machine's.
REMOTE_ADDRESS = "198.51.100.1"
ISOLATED = "BENCHMARK_NETWORK_NAMESPACE"
SWARM = """\
swarm: {{name: large, nodes: {nodes}, seed: 7}}
topology: {{kind: {topology}}}
rounds: {{max: {rounds}, deadline: 120s}}
strategy: {{kind: sgd, learning_rate: 0.001, batch: 1, local_steps: 1}}
aggregation: {aggregation}
evaluation: {{every: 0}}
{model}
"""
HOSTS = "hosts:\n  silence_max: 60s\n"  # all hosts share this machine's cores
hosts.BLAS_KERNEL.clear()  # speed is measured with the kernel that users get


@dataclasses.dataclass(frozen=True)
class Model:
    sections: str  # of the swarm file
    size_bytes: int


@dataclasses.dataclass(frozen=True)
class Case:
    nodes: int
    model: Model
    rounds: int
    topology: str = "mesh"
    aggregation: str = "{rule: mean}"
    address: str = "127.0.0.1"
    overrides: tuple = ()  # KEY=VALUE

    def swarm_file(self):
        return SWARM.format(nodes=self.nodes, topology=self.topology, rounds=self.rounds,
                            aggregation=self.aggregation, model=self.model.sections)


@dataclasses.dataclass(frozen=True)
class Figures:
    round_seconds: list  # mean of the hosts, without the first round and the evaluated last one
    peak_bytes: list  # resident, by host; the root of a star is the first
    sent_bytes: float  # by a host in a round, mean; counted by the kernel, with all headers
    cpu_seconds: float  # of all hosts for the whole run

    def seconds(self):
        return statistics.median(self.round_seconds)


def perceptron(mebibytes):
    hidden = round((mebibytes * MIB / 4 - 10) / 795)
    return Model(f"model: {{kind: mlp, layers: [784, {hidden}, 10]}}\n"
                 "data: {kind: digits, samples: 100}", 4 * (795 * hidden + 10))


def isolate():
    """Restarts this script in a new network namespace, whose loopback device carries only its own
    traffic and also has REMOTE_ADDRESS. Returns False if the system allows no namespace."""
    if ISOLATED in os.environ:
        return True
    enter = ["unshare", "--map-root-user", "--net", "sh", "-c",
             f"PATH=$PATH:/usr/sbin; ip link set lo up && ip address add {REMOTE_ADDRESS} dev lo"
             ' && exec "$@"', "sh"]
    if subprocess.run([*enter, "true"], check=False, capture_output=True).returncode == 0:
        os.execvpe(enter[0], [*enter, sys.executable, *sys.argv], {**os.environ, ISOLATED: "1"})
    print("No network namespace is available: the bytes sent include other programs' traffic on "
          "the loopback device.", file=sys.stderr)
    return False


def loopback_bytes():
    for line in pathlib.Path("/proc/self/net/dev").read_text(encoding="ascii").splitlines():
        name, _, counters = line.partition(":")
        if name.strip() == "lo":
            return int(counters.split()[0])
    raise RuntimeError("there is no loopback device")


def _fleet(starling, case, folder):
    star = case.topology == "star"
    addresses = [f"{case.address}:{port}" for port in hosts.free_ports(case.nodes + star)]
    fleet = hosts.Fleet(starling, folder, addresses, nodes_each=1)
    if star:
        fleet.nodes["a"], fleet.roles["a"] = 0, "coordinator"
    authority = hosts.Authority(folder, "authority")
    for name in fleet.names:
        fleet.flags[name] = authority.vouch(name, f"IP:{case.address}")
        fleet.flags[name] += [f"--set={override}" for override in case.overrides]
    fleet.write(case.swarm_file() + HOSTS)
    return fleet


def _wait(fleet):
    """Returns each host's resource usage. Raises an error as soon as one fails."""
    names = {process.pid: name for name, process in fleet.running.items()}
    usage = {}
    while len(usage) < len(names):
        pid, status, used = os.wait4(-1, 0)
        name = names[pid]
        usage[name] = used
        code = fleet.running[name].returncode = os.waitstatus_to_exitcode(status)
        if code != 0:
            raise RuntimeError(f"host {name} ended with status {code}:\n{fleet.log(name)[-1500:]}")
    return [usage[name] for name in fleet.names]


def _check_rounds(case, fleet, results):
    """A round that closed without some updates would be fast for the wrong reason."""
    for name, result in list(zip(fleet.names, results))[:1 if case.topology == "star" else None]:
        accepted = [one["accepted"] for one in result["per_round"]]
        if accepted != [case.nodes] * case.rounds:
            raise RuntimeError(f"host {name} accepted {accepted} updates in its rounds; "
                               f"expected {case.nodes} in each of {case.rounds}")


def measure(starling, case, keep=None):
    """Runs the case once. `keep` is a new directory for the hosts' files and logs."""
    with tempfile.TemporaryDirectory(prefix="starling-hosts-") as temporary:
        folder = pathlib.Path(keep or temporary)
        folder.mkdir(parents=True, exist_ok=True)
        fleet = _fleet(starling, case, folder)
        before = loopback_bytes()
        try:
            fleet.start()
            usage = _wait(fleet)
        finally:
            fleet.close()
        sent = loopback_bytes() - before
        results = [fleet.result(name) for name in fleet.names]
    _check_rounds(case, fleet, results)
    by_round = zip(*([one["seconds"] for one in result["per_round"]] for result in results))
    seconds = [statistics.mean(of_hosts) for of_hosts in by_round]
    return Figures(round_seconds=seconds[1:-1] or seconds[-1:],
                   peak_bytes=[used.ru_maxrss * 1024 for used in usage],
                   sent_bytes=sent / len(results) / case.rounds,
                   cpu_seconds=sum(used.ru_utime + used.ru_stime for used in usage))
