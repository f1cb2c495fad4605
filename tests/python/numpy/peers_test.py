"""starling.PeerHost over loopback sockets, directly and through a forward proxy."""
import base64
import contextlib
import hashlib
import os
import select
import signal
import socket
import socketserver
import subprocess
import sys
import threading

import pytest

import starling
from starling import PeerHost
from starling.calls import make_key


def next_of(host, kind):
    return next(event for event in host.events(timeout=60) if event.kind == kind)


@pytest.fixture(name="pair")
def joined_pair():
    with PeerHost() as hub, PeerHost(ticket=hub.invite("scout")) as guest:
        guest.connect(hub.listen("127.0.0.1:0"))
        assert next_of(hub, "joined").role == "scout"
        yield hub, guest


def test_messages_go_to_a_peer_a_session_or_an_id(pair):
    hub, guest = pair
    (peer,) = guest.peers()
    assert (peer.id, peer.role) == (hub.id, "inviter")
    for to, payload in [(peer, b""), (peer.session, bytearray(b"\0\xff")), (hub.id, b"x" * 2**20)]:
        guest.send(to, payload)
        event = next_of(hub, "message")
        assert (event.peer, event.payload) == (guest.id, payload)
    hub.send(event.session, b"answer")
    assert next_of(guest, "message").payload == b"answer"


def test_publications_come_only_while_subscribed(pair):
    hub, guest = pair
    hub.subscribe("früh")
    hub.subscribe("late")
    hub.unsubscribe("früh")
    guest.publish("früh", b"1")
    guest.publish("late", b"2")
    assert hub.next_event(60) == starling.PeerEvent("publication", guest.id, topic="late",
                                                    payload=b"2")


def test_content_is_named_by_its_sha256(pair):
    hub, guest = pair
    for content in (b"", bytes(range(256)) * 5000):
        name = hub.put(content)
        assert name == hashlib.sha256(content).hexdigest()
        assert guest.get(name) == content
        hub.release(name)
    with pytest.raises(RuntimeError, match="content 0000"):
        guest.get("0" * 64)


def test_a_ban_is_stored_and_reported_to_both_sides(tmp_path):
    own_id = make_key(tmp_path / "key")
    with (PeerHost(key_file=tmp_path / "key", ban_file=tmp_path / "bans") as hub,
          PeerHost(ticket=hub.invite()) as guest):
        assert hub.id == own_id
        url = hub.listen("127.0.0.1:0")
        guest.connect(url)
        hub.ban(next_of(hub, "joined").peer, "it lies")
        assert hub.peers() == []
        assert next_of(hub, "banned").text == "it lies"
        assert (tmp_path / "bans").read_text() == f"{guest.id} it lies\n"
        assert next_of(guest, "left").reason == "banned"
        assert next_of(guest, "warning").text.endswith("not trying again")


def test_a_line_added_to_the_ban_file_ends_the_session(tmp_path):
    with PeerHost(ban_file=tmp_path / "bans") as hub, PeerHost(ticket=hub.invite()) as guest:
        guest.connect(hub.listen("127.0.0.1:0"))
        next_of(hub, "joined")
        (tmp_path / "new").write_text(f"{guest.id} by hand\n")
        (tmp_path / "new").rename(tmp_path / "bans")
        assert next_of(guest, "left").reason == "banned"


def test_wrong_arguments_are_named(pair, tmp_path):
    hub, guest = pair
    for error, text, call in [
        (ValueError, "ticket", lambda: PeerHost(ticket="nonsense")),
        (ValueError, "ticket must not be empty", lambda: PeerHost(ticket="")),
        (ValueError, "not for 'other'", lambda: PeerHost(ticket=hub.invite(), network="other")),
        (ValueError, "is not a peer id", lambda: PeerHost(allowed={"abc": "peer"})),
        (ValueError, "content_item_max", lambda: PeerHost(content_item_max=1).put(b"ab")),
        (RuntimeError, "cannot be read", lambda: PeerHost(key_file=tmp_path / "missing")),
        (ValueError, "at most 1048576 bytes", lambda: guest.send(hub.id, bytes(2**20 + 1))),
        (TypeError, "must be bytes", lambda: guest.send(hub.id, "text")),
        (RuntimeError, "session 99 is not open", lambda: guest.send(99, b"")),
        (ValueError, "a topic must have 1 to 64 bytes", lambda: guest.publish("a\nb", b"")),
        (ValueError, "timeout", lambda: guest.next_event(float("nan"))),
        (ValueError, "valid for", lambda: hub.invite(valid_for=0)),
        (ValueError, "both", lambda: hub.listen("127.0.0.1:0", certificate="only.pem")),
        (RuntimeError, "is not http://", lambda: guest.connect("tcp://127.0.0.1:1")),
        (RuntimeError, "no URL", lambda: guest.connect([])),
    ]:
        with pytest.raises(error, match=text):
            call()


def test_connect_times_out_and_a_closed_host_says_so():
    with socket.create_server(("127.0.0.1", 0)) as silent, PeerHost() as host:
        with pytest.raises(TimeoutError, match="does not answer in time"):
            host.connect(f"http://127.0.0.1:{silent.getsockname()[1]}", timeout=0.01)
    assert list(host.events()) == []
    with pytest.raises(RuntimeError, match="the host is closed"):
        host.put(b"")


def test_ctrl_c_ends_a_wait_and_an_open_host_says_goodbye_at_exit():
    code = ("import starling, sys; host = starling.PeerHost(ticket=sys.argv[1]);"
            "host.connect(sys.argv[2]); host.next_event(); print(flush=True); host.next_event()")
    with PeerHost() as hub, subprocess.Popen(
            [sys.executable, "-c", code, hub.invite(), hub.listen("127.0.0.1:0")],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as child:
        child.stdout.readline()
        next_of(hub, "joined")
        child.send_signal(signal.SIGINT)
        assert "KeyboardInterrupt" in child.communicate(timeout=60)[1]
        assert next_of(hub, "left").reason == "disconnected"


def test_a_forked_child_cannot_use_the_host_and_does_not_hang(pair):
    hub, guest = pair
    child = os.fork()
    if child == 0:
        try:
            guest.close()
            guest.peers()
        except RuntimeError:
            os._exit(0)
        os._exit(1)
    assert os.waitpid(child, 0)[1] == 0
    guest.send(hub.id, b"still here")
    assert next_of(hub, "message").payload == b"still here"


class ForwardProxy(socketserver.StreamRequestHandler):
    """Takes every request to one port of loopback. Like Squid, it can refuse tunnels."""

    rbufsize = 0

    def handle(self):
        head = b"".join(iter(lambda: self.rfile.readline() or b"\r\n", b"\r\n"))
        self.server.heads.append(head.decode())
        is_tunnel = head.startswith(b"CONNECT")
        if is_tunnel and not self.server.tunnels:
            self.wfile.write(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")
            return
        with (contextlib.suppress(ConnectionError),
              socket.create_connection(("127.0.0.1", self.server.target)) as upstream):
            if is_tunnel:
                self.wfile.write(b"HTTP/1.1 200 Connection established\r\n\r\n")
            else:
                upstream.sendall(head + b"\r\n")
            other = {self.connection: upstream, upstream: self.connection}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                other[ready].sendall(data)


@contextlib.contextmanager
def proxy_to(url, monkeypatch, tunnels=True):
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), ForwardProxy) as proxy:
        proxy.daemon_threads, proxy.heads, proxy.tunnels = True, [], tunnels
        proxy.target = int(url.rpartition(":")[2])
        threading.Thread(target=proxy.serve_forever, args=(0.01,), daemon=True).start()
        for name in ("no_proxy", "NO_PROXY"):
            monkeypatch.delenv(name, raising=False)
        monkeypatch.setenv(url.partition(":")[0] + "_proxy",
                           f"http://me:pass@127.0.0.1:{proxy.server_address[1]}")
        try:
            yield proxy
        finally:
            proxy.shutdown()


def test_https_goes_through_a_tunnel_and_checks_the_servers_name(tmp_path, monkeypatch):
    certificate, key = tmp_path / "hub.pem", tmp_path / "hub.key"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=hub",
                    "-addext", "subjectAltName=DNS:hub.invalid", "-out", certificate,
                    "-keyout", key], check=True, capture_output=True)
    with PeerHost() as hub, PeerHost(ticket=hub.invite()) as guest:
        url = hub.listen("127.0.0.1:0", certificate=certificate, tls_key=key)
        with proxy_to(url, monkeypatch) as proxy:
            assert guest.connect("https://hub.invalid", authority=certificate).id == hub.id
            (head,) = proxy.heads
            assert head.startswith("CONNECT hub.invalid:443 HTTP/1.1\r\n")
            assert "Basic " + base64.b64encode(b"me:pass").decode() in head
            # The blocking client: a peer has no job routes, so its 404 shows that it was reached.
            with pytest.raises(Exception, match="404"):
                starling.JobClient("https://hub.invalid", authority=certificate).list()
            with pytest.raises(Exception, match="certificate verify failed"):
                starling.JobClient("https://other.invalid", authority=certificate).list()
            proxy.tunnels = False
            with pytest.raises(Exception, match="refuses a tunnel to hub.invalid:443: .* 403"):
                starling.JobClient("https://hub.invalid", authority=certificate).list()


def test_a_proxy_that_refuses_tunnels_leads_to_polling_with_one_warning(monkeypatch):
    with PeerHost() as hub, PeerHost(ticket=hub.invite()) as guest:
        with proxy_to(hub.listen("127.0.0.1:0"), monkeypatch, tunnels=False) as proxy:
            guest.connect("http://hub.invalid")
            assert "refuses a tunnel" in next_of(guest, "warning").text
            assert proxy.heads[1].startswith("POST http://hub.invalid:80/api/v1/connect HTTP/1.1")
            content = bytes(range(256)) * 5000
            assert guest.get(hub.put(content)) == content
            assert [event.kind for event in guest.events(timeout=0)] == ["joined"]
