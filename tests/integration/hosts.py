"""Swarms that span processes: their files, keys, certificates, and the processes."""
import contextlib
import itertools
import json
import os
import pathlib
import signal
import socket
import subprocess
import threading
import time

import state_folder  # noqa: F401  (sets XDG_STATE_HOME)

SECONDS_MAX = 180
BLAS_KERNEL = {"OPENBLAS_CORETYPE": "HASWELL"}


def clean_environment():
    """No override from outside; one BLAS kernel, so that hashes can be compared."""
    kept = {name: value for name, value in os.environ.items()
            if not name.startswith(("STARLING_", "OPENBLAS_"))}
    return {**kept, **BLAS_KERNEL, "OPENBLAS_NUM_THREADS": "1"}


def token_files(address, environment=None):
    """The files in which servers at that port have left their token for this user's clients."""
    environment = environment or clean_environment()
    state = environment.get("XDG_STATE_HOME") or f"{environment['HOME']}/.local/state"
    machine = f"{socket.gethostname()}_{os.stat('/proc/self/ns/net').st_ino}"
    return list(pathlib.Path(state, "starling/servers").glob(
        f"{machine}_*_{address.rpartition(':')[2]}"))


def found_token(address, environment=None):
    """The header field for a server that has made its own token; none for any other."""
    return {"Authorization": f"Bearer {file.read_text().strip()}"
            for file in token_files(address, environment)}


def reserve(port):
    """Whether the port is free. If so, no other test gets it while this process lives."""
    lock = socket.socket(socket.AF_UNIX)
    try:
        lock.bind(f"\0starling-test-port-{port}")
        for kind in socket.SOCK_STREAM, socket.SOCK_DGRAM:
            with socket.socket(type=kind) as probe:
                probe.bind(("", port))
    except OSError:
        lock.close()
        return False
    lock.detach()
    return True


def free_ports(count):
    """Below the ephemeral range, where any outgoing connection could take one before its host,
    and apart, because a rendezvous also listens on the next ones."""
    return list(itertools.islice(filter(reserve, range(20000, 32760, 8)), count))


class Authority:
    """A certificate authority and the hosts that it vouches for."""

    def __init__(self, folder, name):
        self.folder, self.name = pathlib.Path(folder), name
        self._openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                      "-nodes", "-days", "2", "-subj", f"/CN={name}", "-keyout", f"{name}.key.pem",
                      "-out", f"{name}.pem")

    def _openssl(self, *words):
        subprocess.run(["openssl", *words], cwd=self.folder, check=True, capture_output=True)

    def vouch(self, host, names="DNS:localhost"):
        """The flags with which a host shows its certificate."""
        own = f"{self.name}-{host}"
        self._openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                      "-subj", f"/CN={host}", "-addext", f"subjectAltName={names}",
                      "-keyout", f"{own}.key.pem", "-out", f"{own}.csr")
        self._openssl("x509", "-req", "-days", "2", "-copy_extensions", "copy", "-in", f"{own}.csr",
                      "-CA", f"{self.name}.pem", "-CAkey", f"{self.name}.key.pem",
                      "-CAcreateserial", "-out", f"{own}.pem")
        return ["--certificate", f"{own}.pem", "--tls-key", f"{own}.key.pem",
                "--ca", f"{self.name}.pem"]


class Relay:
    """Passes on what comes to a port of its own, and cuts all connections once, after `cut_after`
    bytes. With `bytes_per_second` they share a link that has no more than that each way."""

    def __init__(self, target, cut_after, bytes_per_second=None):
        self.target, self.left, self.lines = target, cut_after, []
        self.pace, self.busy_until = bytes_per_second, [0, 0]
        self.counting = threading.Lock()
        self.listener = self._narrow(socket.socket())
        self.listener.bind(("127.0.0.1", 0))
        self.listener.listen()
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def _narrow(self, line):
        """Where there is a pace, the kernel takes in little that the link has not carried, and
        segments are as short as on a real link: the window of such a socket has to hold some."""
        if self.pace:
            line.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 14)
            line.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)
        return line

    def close(self):
        for line in (self.listener, *self.lines):
            with contextlib.suppress(OSError):
                line.shutdown(socket.SHUT_RDWR)
            line.close()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                guest, _ = self.listener.accept()
                host = self._narrow(socket.socket())
                try:
                    host.connect(("127.0.0.1", self.target))
                except OSError:
                    guest.close()
                    host.close()
                    continue
                self.lines += [guest, host]
                for way, source, sink in ((0, guest, host), (1, host, guest)):
                    threading.Thread(target=self._carry, args=(source, sink, way),
                                     daemon=True).start()

    def _carry(self, source, sink, way):
        with contextlib.suppress(OSError):
            while piece := source.recv(self.pace // 20 if self.pace else 1 << 16):
                with self.counting:  # or two would cut, the second one a new connection
                    # A copy: a host may connect anew before the last of these is cut.
                    cut = list(self.lines) if 0 < self.left <= len(piece) else []
                    self.left -= len(piece)
                    if self.pace:  # first come, first served
                        now = time.monotonic()
                        self.busy_until[way] = (max(now, self.busy_until[way]) +
                                                len(piece) / self.pace)
                        wait = self.busy_until[way] - now
                if self.pace:
                    time.sleep(wait)
                for line in cut:
                    with contextlib.suppress(OSError):  # it has ended of the cut before
                        line.shutdown(socket.SHUT_RDWR)
                sink.sendall(piece)
            sink.shutdown(socket.SHUT_WR)


class Rendezvous:
    """`starling rendezvous` for the swarm file of a fleet, until it is closed."""

    def __init__(self, fleet, port):
        self.running = subprocess.Popen(
            [fleet.starling, "rendezvous", "--swarm", "swarm.yaml", "--listen", f"127.0.0.1:{port}",
             "--relay-ports", "1"], cwd=fleet.folder, stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE, text=True, env=clean_environment())
        self.said = self.running.stderr.readline()

    def end(self):
        """Its exit status, after it was asked to end."""
        self.running.send_signal(signal.SIGTERM)
        return self.running.wait(20)

    def close(self):
        self.running.kill()
        self.running.communicate()


class Fleet:
    """Hosts of one swarm file. `inside(i)`: the words before a command that is to run on host i."""

    def __init__(self, starling, folder, addresses, nodes_each=2, inside=lambda host: [],
                 memberships=()):
        self.starling, self.folder, self.inside = starling, pathlib.Path(folder), inside
        self.names = [chr(ord("a") + i) if i < 26 else f"h{i}" for i in range(len(addresses))]
        self.addresses, self.nodes_each, self.memberships = addresses, nodes_each, memberships
        self.peers = [self._keygen(f"{name}.key") for name in self.names]
        self.running = {}
        self.flags = {name: [] for name in self.names}
        # Of those who are not like the others, by name.
        self.roles, self.nodes, self.gateways = {}, {}, {}

    def _keygen(self, name):
        done = subprocess.run([self.starling, "keygen", "-o", name], cwd=self.folder, check=True,
                              capture_output=True, text=True)
        return done.stdout.strip()

    def write(self, swarm, name="swarm.yaml"):
        """The swarm file: `swarm` and the hosts."""
        members = [f', membership: "{m}"' for m in self.memberships] or [""] * len(self.names)
        hosts = "".join(
            f'    - {{name: {n}, address: "{a}", nodes: {self.nodes.get(n, self.nodes_each)}, '
            f'role: {self.roles.get(n, "contributor")}, peer: {p}{m}, '
            f'gateway: "{self.gateways.get(n, "")}"}}\n'
            for n, a, p, m in zip(self.names, self.addresses, self.peers, members))
        (self.folder / name).write_text(f"{swarm}  list:\n{hosts}", encoding="utf-8")
        return name

    def words(self, name, *more):
        return [self.starling, "node", "swarm.yaml", "--as", name, "--key", f"{name}.key",
                "--json", f"{name}.json", "--progress", "0", *self.flags[name], *more]

    def start(self, *names, more=()):
        for name in names or self.names:
            host = self.names.index(name)
            log = open(self.folder / f"{name}.log", "a", encoding="utf-8")
            with log:
                self.running[name] = subprocess.Popen(
                    [*self.inside(host), *self.words(name, *more)], cwd=self.folder,
                    stdout=subprocess.DEVNULL, stderr=log, env=clean_environment())

    def wait(self, *names):
        """Exit statuses by name; whoever lasts too long is killed."""
        ended = {}
        for name in names or list(self.running):
            try:
                ended[name] = self.running[name].wait(SECONDS_MAX)
            except subprocess.TimeoutExpired:
                self.running[name].kill()
                ended[name] = f"not over after {SECONDS_MAX} s"
        return ended

    def rounds(self, name):
        """The last round that a host has said to have closed."""
        lines = self.log(name).split("\n")
        closed = [line.split()[1].split("/")[0] for line in lines if line.startswith("round ")]
        return int(closed[-1]) if closed else 0

    def wait_for_round(self, name, number):
        return self.wait_for_line(name, lambda line: line.startswith("round ") and
                                  int(line.split()[1].split("/")[0]) >= number)

    def wait_for_line(self, name, wanted):
        """Reads the host's log as it grows, until a line is as `wanted` says, the host has ended,
        or it has taken too long."""
        with subprocess.Popen(["timeout", str(SECONDS_MAX), "tail", "-n", "+1", "-F",
                               "--pid", str(self.running[name].pid), f"{name}.log"],
                              cwd=self.folder, stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL, text=True) as tail:
            for line in tail.stdout:
                if wanted(line.rstrip("\n")):
                    tail.terminate()
                    return True
        return False

    @staticmethod
    def wait_for_port(port):
        """Until somebody listens there; asks again at once, as the kernel answers at once."""
        until = time.monotonic() + 30
        while time.monotonic() < until:
            with socket.socket() as line:
                if line.connect_ex(("127.0.0.1", port)) == 0:
                    return True
        return False

    def signal(self, name, what):
        # With `ip netns exec` the process is what it was asked to run: it replaces itself.
        self.running[name].send_signal(what)

    def kill(self, name):
        self.signal(name, signal.SIGKILL)
        self.running[name].wait()

    def forget(self):
        """The next start is a new run."""
        for name in self.names:
            (self.folder / f"{name}.log").unlink(missing_ok=True)

    def log(self, name):
        return (self.folder / f"{name}.log").read_text(encoding="utf-8")

    def result(self, name):
        return json.loads((self.folder / f"{name}.json").read_text(encoding="utf-8"))

    def close(self):
        for process in self.running.values():
            process.kill()
            process.wait()
