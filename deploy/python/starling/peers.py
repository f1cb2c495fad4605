"""Hosts without rounds: identities, tickets, bans, messages, topics and content by hash."""
from __future__ import annotations

import math
import operator
import os
import weakref
from types import TracebackType
from typing import Iterable, Iterator, Literal, Mapping, NamedTuple, Union

from starling import _native
from starling.calls import _as_bytes

__all__ = ["Peer", "PeerEvent", "PeerHost"]

Path = Union[str, "os.PathLike[str]"]

_SECONDS_MAX = 100 * 365 * 86400


class Peer(NamedTuple):
    """One session with another host. Several processes may use one key, and so one id."""

    id: str  #: 64 hexadecimal digits.
    session: int
    role: str  #: What this host grants it.


class PeerEvent(NamedTuple):
    """Something that has happened to a `PeerHost`. Fields that do not apply are empty."""

    kind: Literal["joined", "left", "rejected", "banned", "message", "publication", "warning"]
    peer: str = ""  #: The id of the other host; of a publication, that of its author.
    session: int = 0
    role: str = ""  #: Of "joined".
    topic: str = ""
    payload: bytes = b""
    reason: str = ""  #: Of "left" and "rejected": a name such as "silent" or "ticket_expired".
    text: str = ""  #: A sentence for people.


class PeerHost:
    """A host that exchanges messages, publications and content with others, without training.

    >>> with PeerHost() as hub, PeerHost(ticket=hub.invite()) as guest:
    ...     peer = guest.connect(hub.listen("127.0.0.1:0"))
    ...     guest.send(peer, b"hello")
    ...     next(event.payload for event in hub.events() if event.kind == "message")
    b'hello'

    key_file: from `starling keygen`. Without it and without a ticket, the key is new.
    ticket: what `invite` has returned. It holds the key and the network.
    network: hosts of different networks reject each other. By default the ticket's, or "starling".
    ban_file: keeps the bans, and is read again when it changes.
    inviters: ids whose tickets are accepted, besides this host's and its own inviter's.
    allowed: ids that need no ticket, with their roles.
    silence_max: seconds after which a silent session is closed.
    content_item_max, content_cache_max: bytes of one item, and of the cache.
    unread_events_max: bytes of events that may wait; more are dropped, with a "warning" event.

    Any thread may call any method. Wrong arguments raise ValueError or TypeError; other failures,
    and calls after `close`, raise RuntimeError. A timeout of None never passes.
    """

    id: str  #: The SHA-256 of this host's public key, in 64 hexadecimal digits.

    def __init__(self, *, key_file: Path | None = None, ticket: str | None = None,
                 network: str | None = None, ban_file: Path | None = None,
                 inviters: Iterable[str] = (), allowed: Mapping[str, str] | None = None,
                 silence_max: float = 30, content_item_max: int = 256 << 20,
                 content_cache_max: int = 256 << 20, unread_events_max: int = 64 << 20) -> None:
        if isinstance(inviters, str):
            raise TypeError("inviters must be a list of peer ids, not one str")
        self._host, self.id = _native.peer_open({
            "key_file": _path(key_file, "key_file"),
            "ticket": "" if ticket is None else _text(ticket, "ticket"),
            "network": "" if network is None else _text(network, "network"),
            "ban_file": _path(ban_file, "ban_file"),
            "inviters": list(inviters),
            "allowed": [(peer, _text(role, "a role")) for peer, role in (allowed or {}).items()],
            "silence_max": _seconds(silence_max, "silence_max"),
            "content_item_max": _byte_count(content_item_max, "content_item_max"),
            "content_cache_max": _byte_count(content_cache_max, "content_cache_max"),
            "unread_events_max": _byte_count(unread_events_max, "unread_events_max")})
        weakref.finalize(self, _native.peer_close, self._host)

    def __enter__(self) -> PeerHost:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self.close()

    def listen(self, address: str, *, certificate: Path | None = None,
               tls_key: Path | None = None) -> str:
        """Accepts connections at HOST:PORT, and returns the URL. Port 0 picks a free one.

        certificate, tls_key: PEM files; with them the URL is https.
        """
        return _native.peer_listen(self._host, _text(address, "address"),
                                   _path(certificate, "certificate"), _path(tls_key, "tls_key"))

    def connect(self, url: str | Iterable[str], *, expected: str | None = None,
                authority: Path | None = None, timeout: float | None = 30) -> Peer:
        """Waits until one of the URLs has admitted this host. Later it reconnects by itself.

        expected: admits the host with this id, and no other. Without it, the other side must be
            this host's inviter, show a ticket, or be in `allowed`.
        authority: a PEM file for https; by default the system's authorities.

        Raises TimeoutError with the last failure, and RuntimeError if a URL is unusable or all of
        them reject this host.
        """
        urls = [_text(one, "a URL") for one in ([url] if isinstance(url, str) else url)]
        return Peer(*_native.peer_connect(self._host, urls, expected, _path(authority, "authority"),
                                          _timeout(timeout)))

    def invite(self, role: str = "peer", *, valid_for: float = 86400) -> str:
        """Returns a ticket with a new key, valid for so many seconds. Treat it like a password."""
        return _native.peer_invite(self._host, _text(role, "role"),
                                   _seconds(valid_for, "valid_for"))

    def ban(self, peer: Peer | str, reason: str = "banned by the host") -> None:
        """Closes all sessions of a peer, and rejects it from now on."""
        _native.peer_ban(self._host, peer.id if isinstance(peer, Peer) else peer,
                         _text(reason, "reason"))

    def peers(self) -> list[Peer]:
        """Returns the open sessions, oldest first."""
        return [Peer(*session) for session in _native.peer_sessions(self._host)]

    def send(self, to: Peer | int | str, payload: bytes) -> None:
        """Sends at most 1 MiB, which arrive at most once. Waits while the connection is behind.

        to: a session or its number, or a peer id for that peer's newest session.

        Raises RuntimeError if there is no such session.
        """
        _native.peer_send(self._host, to.session if isinstance(to, Peer) else to,
                          _as_bytes(payload, "the payload"))

    def subscribe(self, topic: str) -> None:
        """From now on, publications of other hosts on this topic become events."""
        _native.peer_subscribe(self._host, _text(topic, "topic"))

    def unsubscribe(self, topic: str) -> None:
        """Ends a subscription."""
        _native.peer_unsubscribe(self._host, _text(topic, "topic"))

    def publish(self, topic: str, payload: bytes) -> None:
        """Signs at most 1 MiB and sends them to all other hosts that can be reached."""
        _native.peer_publish(self._host, _text(topic, "topic"), _as_bytes(payload, "the payload"))

    def put(self, content: bytes) -> str:
        """Offers content to connected hosts until `release`, and returns its SHA-256."""
        return _native.peer_put(self._host, _as_bytes(content, "the content"))

    def release(self, content_id: str) -> None:
        """Takes back one `put`. The content stays in the cache until its room is needed."""
        _native.peer_release(self._host, content_id)

    def get(self, content_id: str, *, timeout: float | None = None) -> bytes:
        """Returns verified content, from the cache or from a connected host.

        Raises TimeoutError, and RuntimeError if no host has it or the transfer stalls.
        """
        return _native.peer_get(self._host, content_id, _timeout(timeout))

    def next_event(self, timeout: float | None = None) -> PeerEvent | None:
        """Returns the oldest unread event; None after `timeout` seconds, or after the last one."""
        fields = _native.peer_next_event(self._host, _timeout(timeout))
        return None if fields is None else PeerEvent(**fields)

    def events(self, timeout: float | None = None) -> Iterator[PeerEvent]:
        """Yields events until the host is closed, or none has come for `timeout` seconds."""
        while (event := self.next_event(timeout)) is not None:
            yield event

    def close(self) -> None:
        """Sends what is queued, for a few seconds at most, and disconnects."""
        _native.peer_close(self._host)


def _text(value: object, what: str) -> str:
    if not isinstance(value, str):
        raise TypeError(f"{what} must be str, not {type(value).__name__}")
    if not value:
        raise ValueError(f"{what} must not be empty")
    return value


def _path(value: Path | None, what: str) -> str:
    return "" if value is None else _text(os.fsdecode(value), what)


def _byte_count(value: int, what: str) -> int:
    if not 0 <= operator.index(value) < 1 << 63:
        raise ValueError(f"{what} must be a number of bytes from 0 to 2**63 - 1, not {value}")
    return value


def _seconds(value: float, what: str) -> float:
    if not 0 <= value <= _SECONDS_MAX:
        raise ValueError(f"{what} must be a number of seconds from 0 to 100 years, not {value}")
    return float(value)


def _timeout(value: float | None) -> float | None:
    return None if value is None or value == math.inf else _seconds(value, "timeout")
