"""Requests to nodes and the start exchange, in one process and between real ones."""
import concurrent.futures
import hashlib
import json
import os
import pathlib
import random
import signal
import socket
import ssl
import subprocess
import sys
import threading

import pytest
from hosts import Authority, Relay, free_ports

from starling import Swarm, calls
from starling.calls import Network

HOST_SCRIPT = pathlib.Path(__file__).with_name("calls_host.py")
SECONDS_MAX = 60


def echo(_node, payload):
    return payload


def collect(network, count):
    replies = []
    while len(replies) < count:
        arrived = network.receive(SECONDS_MAX)
        assert arrived
        replies += arrived
    return replies


def ask(network, node, payload):
    request = network.send(node, payload)
    [reply] = collect(network, 1)
    assert (reply.id, reply.node) == (request, node)
    return reply


def test_each_node_answers_its_requests_in_order():
    with Network(lambda node, payload: b"%d:%s" % (node, payload), nodes=5, threads=3) as network:
        assert network.nodes() == network.local_nodes == [0, 1, 2, 3, 4]
        assert network.is_coordinator and network.size == 5
        sent = {network.send(i % 5, b"%d" % i): b"%d:%d" % (i % 5, i) for i in range(200)}
        replies = collect(network, 200)
        assert network.receive(0) == []
    assert {reply.id: reply.payload for reply in replies} == sent
    for node in range(5):
        ids = [reply.id for reply in replies if reply.node == node]
        assert ids == sorted(ids)


def test_payloads_are_not_copied_and_not_kept():
    payload = bytes(1000)
    references = sys.getrefcount(payload)
    with Network(echo, nodes=1) as network:
        assert ask(network, 0, payload).payload is payload
        assert ask(network, 0, bytearray()).payload == b""
    assert sys.getrefcount(payload) == references


def test_threads_is_how_many_handlers_run_at_once():
    together, threads = threading.Barrier(3), set()

    def handler(_node, payload):
        threads.add(threading.get_ident())
        together.wait(SECONDS_MAX)
        return payload

    with Network(handler, nodes=9, threads=3) as network:
        for node in range(9):
            network.send(node, b"")
        assert [reply.error for reply in collect(network, 9)] == [None] * 9
    assert len(threads) == 3


def test_a_failing_handler_gives_an_error_and_its_node_goes_on():
    actions = {b"raise": lambda: 1 / 0, b"exit": sys.exit, b"text": lambda: "text",
               b"close": lambda: network.close(), b"fine": lambda: b"fine"}
    with Network(lambda _node, payload: actions[payload](), nodes=1) as network:
        assert "ZeroDivisionError" in ask(network, 0, b"raise").error
        assert "SystemExit" in ask(network, 0, b"exit").error
        assert "must be bytes, not str" in ask(network, 0, b"text").error
        assert "cannot close its own network" in ask(network, 0, b"close").error
        assert ask(network, 0, b"fine").payload == b"fine"


def test_close_interrupts_a_handler_and_fails_the_open_requests():
    running, calls_made = threading.Event(), []

    def handler(node, _payload):
        calls_made.append(node)
        running.set()
        while True:
            threading.Event().wait(0.01)

    network = Network(handler, nodes=2, threads=1)
    for node in 0, 0, 1:
        network.send(node, b"")
    assert running.wait(SECONDS_MAX)
    with concurrent.futures.ThreadPoolExecutor() as other_thread:
        other_thread.submit(network.close).result(SECONDS_MAX)
    assert [reply.error for reply in network.receive(None)] == ["the network is closed"] * 3
    assert calls_made == [0] and network.receive(None) == []
    with pytest.raises(RuntimeError, match="closed"):
        network.send(0, b"")


def test_ctrl_c_ends_a_program_that_never_closes_its_network():
    program = ("import time; from starling.calls import Network\n"
               "def work(node, payload):\n"
               "    print('working', flush=True)\n"
               "    while True: time.sleep(0.01)\n"
               "import signal; signal.signal(signal.SIGINT, signal.default_int_handler)\n"
               "network = Network(work, nodes=1); network.send(0, b''); network.receive(None)")
    with subprocess.Popen([sys.executable, "-c", program], stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True) as process:
        assert process.stdout.readline() == "working\n"
        process.send_signal(signal.SIGINT)
        assert process.communicate(timeout=SECONDS_MAX)[1].endswith("KeyboardInterrupt\n")
    assert process.returncode == -signal.SIGINT


@pytest.mark.parametrize("arguments, error, message", [
    ({"nodes": 0}, ValueError, "swarm.nodes"),
    ({"threads": -1}, ValueError, "threads"),
    ({"thread": 1}, TypeError, "did you mean 'threads'"),
    ({"key": "a.key"}, ValueError, "give host or ticket"),
    ({"host": "a"}, ValueError, "needs its key"),
    ({"host": "a", "key": "a.key"}, ValueError, "hosts.list"),
    ({"ticket": "nonsense"}, RuntimeError, "ticket"),
    ({"settings": {"aggregation.rule": "median"}}, ValueError, "aggregation.rule.*no rule"),
])
def test_wrong_arguments_are_rejected(arguments, error, message):
    with pytest.raises(error, match=message):
        Network(echo, **arguments)


def test_settings_without_effect_warn_and_wrong_requests_raise():
    with pytest.warns(UserWarning, match="no effect.*topology.kind"):
        network = Network(echo, nodes=3, settings={"topology.kind": "ring"})
    with network:
        for node in -1, 3, 2 ** 32:
            with pytest.raises(ValueError, match="accepted: 0 to 2"):
                network.send(node, b"")
        with pytest.raises(TypeError, match="must be bytes"):
            network.send(0, 5)


class Hosts:
    """A swarm file with keys, and the processes of its hosts."""

    def __init__(self, folder):
        self.folder, self.file, self.processes = folder, str(folder / "swarm.yaml"), []
        self.ports = {}

    def write(self, nodes, scheme="", seat=False, entries=None, timing=None, **sections):
        self.ports = self.ports or dict(zip(nodes, free_ports(len(nodes))))
        listed = [{"name": name, "address": f"{scheme}127.0.0.1:{self.ports[name]}", "nodes": count,
                   "peer": calls.make_key(self.folder / f"{name}.key"),
                   **(entries or {}).get(name, {})} for name, count in nodes.items()]
        listed += [{"name": "guest", "nodes": 1, "peer": "invited by a"}] * seat
        pathlib.Path(self.file).write_text(json.dumps({
            "swarm": {"nodes": sum(host["nodes"] for host in listed)},
            "hosts": {"list": listed, **(timing or {})}, **sections}))

    def options(self, name):
        return {"host": name, "key": str(self.folder / f"{name}.key")}

    def spawn(self, *command):
        self.processes.append(subprocess.Popen(command, stdout=subprocess.PIPE, cwd=self.folder,
                                               stderr=subprocess.PIPE, text=True))
        return self.processes[-1]

    def script(self, action, **arguments):
        return self.spawn(sys.executable, HOST_SCRIPT, action, json.dumps(arguments))

    def serve(self, name, **more):
        return self.script("serve", file=self.file, **self.options(name), **more)

    def network(self, name, **more):
        return Network(echo, file=self.file, **self.options(name), **more)

    def start(self, name, repeats=1):
        return self.script("start", file=self.file, options=self.options(name), repeats=repeats)

    def node(self, name):
        return self.spawn(os.environ["STARLING_PROGRAM"], "node", self.file, "--as", name,
                          "--key", f"{name}.key")


@pytest.fixture(name="hosts")
def hosts_fixture(tmp_path):
    hosts = Hosts(tmp_path)
    yield hosts
    for process in hosts.processes:
        process.kill()
        process.communicate()


def output_of(process):
    output, errors = process.communicate(timeout=SECONDS_MAX)
    assert process.returncode == 0, errors
    return output


def wait_for_nodes(network, nodes):
    for _ in range(SECONDS_MAX * 50):
        if network.nodes() == nodes:
            return
        assert network.receive(0.02) == []
    pytest.fail(f"{network.nodes()} instead of {nodes}")


def test_hosts_answer_over_mutual_tls(hosts):
    hosts.write({"a": 1, "b": 2})
    authority = Authority(hosts.folder, "ca")
    tls = {name: dict(zip(("certificate", "tls_key", "authority"),
                          (str(hosts.folder / file) for file in authority.vouch(name)[1::2])))
           for name in "ab"}
    server = hosts.serve("b", **tls["b"])
    with hosts.network("a", **tls["a"]) as network:
        assert network.nodes() == [0, 1, 2] and network.local_nodes == [0]
        assert json.loads(ask(network, 2, b"who").payload) == [server.pid, 2, 1]
        assert "KeyError: 'no such data'" in ask(network, 1, b"fail").error
        assert ask(network, 0, b"here").payload == b"here"
    assert output_of(server) == "[1, 2]\n"
    assert shakes_hands(tls["b"]["certificate"], tls["b"]["tls_key"])


def shakes_hands(certificate, key):
    """Whether TLS still works for other code in this process, which may share our OpenSSL."""
    server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    server.load_cert_chain(certificate, key)
    client.check_hostname, client.verify_mode = False, ssl.CERT_NONE
    one, other = socket.socketpair()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        accepted = pool.submit(server.wrap_socket, one, server_side=True)
        with client.wrap_socket(other) as connected, accepted.result():
            return connected.version() is not None


def test_a_large_payload_survives_a_cut_and_is_handled_once(hosts):
    [port] = free_ports(1)
    relay = Relay(port, cut_after=7 << 20)
    hosts.write({"a": 0, "b": 1}, entries={"a": {"address": f"127.0.0.1:{relay.port}"}},
                timing={"queue_max": 1 << 20})
    server, payload = hosts.serve("b"), random.Random(1).randbytes(12 << 20)
    with hosts.network("a", listen=f"127.0.0.1:{port}") as network:
        assert ask(network, 0, payload).payload == payload[::-1]
        assert json.loads(ask(network, 0, b"who").payload) == [server.pid, 0, 2]
    output_of(server)
    assert len(relay.lines) >= 4
    relay.close()


def test_a_killed_host_fails_its_requests_and_joins_again(hosts):
    hosts.write({"a": 1, "b": 1}, timing={"heartbeat": "100ms", "silence_max": "1s"})
    server, news = hosts.serve("b"), []
    with hosts.network("a", on_news=news.append) as network:
        sent = [network.send(1, b"block"), network.send(1, b"who")]
        assert [server.stdout.readline() for _ in range(2)] == ["[1]\n", "blocked\n"]
        server.kill()
        assert [(reply.id, reply.error) for reply in collect(network, 2)] == [
            (request, "host b is lost") for request in sent]
        assert network.nodes() == [0] and "host b: is lost" in news
        assert ask(network, 1, b"who").error == "host b is not connected"
        server = hosts.serve("b")
        wait_for_nodes(network, [0, 1])
        assert json.loads(ask(network, 1, b"who").payload) == [server.pid, 1, 1]
    output_of(server)


def test_a_guest_joins_with_a_ticket_until_it_is_banned(hosts):
    hosts.write({"a": 1}, scheme="tcp://", seat=True)
    program = os.environ["STARLING_PROGRAM"]
    with hosts.network("a") as network:
        assert network.nodes() == [0]
        invite = hosts.spawn(program, "invite", hosts.file, "--key", "a.key")
        ticket, remarks = invite.communicate(timeout=SECONDS_MAX)
        guest = hosts.script("serve", ticket=ticket.strip())
        wait_for_nodes(network, [0, 1])
        assert json.loads(ask(network, 1, b"who").payload) == [guest.pid, 1, 1]
        network.send(1, b"block")
        output_of(hosts.spawn(program, "ban", hosts.file, remarks.split()[-1]))
        assert collect(network, 1)[0].error == "host guest is rejected"


def test_a_failed_or_missing_host_makes_the_others_raise(hosts):
    hosts.write({"a": 1, "b": 1})
    short = {"hosts.start_within": "50ms"}
    with pytest.raises(RuntimeError, match="did not come: b"):
        hosts.network("a", settings=short)
    with hosts.network("b", settings=short) as network:
        with pytest.raises(RuntimeError, match="host a, was not reached"):
            network.serve()
    with hosts.network("b") as network:
        with pytest.raises(KeyError), hosts.network("a"):
            raise KeyError("secret")
        with pytest.raises(RuntimeError, match="host a, has failed: KeyError$"):
            network.serve()


def test_all_hosts_get_the_first_payload_also_behind_a_gateway(hosts):
    hosts.write({"a": 0, "b": 0, "c": 1, "d": 1}, topology={"kind": "star"},
                entries={"a": {"role": "gateway"}, "c": {"gateway": "a"}, "d": {"gateway": "a"}})
    started = [hosts.start("a", 0), hosts.start("b", 0), hosts.start("c", 3 << 20)]
    agreed = calls.exchange_start("[]", hosts.file, hosts.options("d"), b"d")
    assert agreed == b"c" * (3 << 20)
    for process in started:
        assert json.loads(output_of(process)) == [hashlib.sha256(agreed).hexdigest(), []]


def test_the_start_exchange_goes_on_without_an_absent_host_if_the_quorum_allows(hosts):
    hosts.write({"a": 1, "b": 1}, timing={"start_within": "50ms", "continue_with": "quorum"})
    with pytest.raises(RuntimeError, match="did not come: a"):
        calls.exchange_start("[]", hosts.file, hosts.options("b"), b"b")
    absent = []
    assert calls.exchange_start('["rounds.quorum=0.5"]', hosts.file, hosts.options("b"), b"b",
                                absent=absent) == b"b"
    assert absent == ["a"]


def test_a_host_of_the_command_takes_no_part_in_the_start_exchange_and_runs_afterwards(hosts):
    hosts.write({"a": 1, "b": 1}, "udp://", topology={"kind": "mesh"}, rounds={"max": 2},
                strategy={"kind": "pso"}, objective={"kind": "function"}, timing={"ban_after": 1})
    first = hosts.node("a")
    assert calls.exchange_start("[]", hosts.file, hosts.options("b"), b"b") is None
    assert len(Swarm(hosts.file).train(progress=False, **hosts.options("b")).history) == 2
    output_of(first)
