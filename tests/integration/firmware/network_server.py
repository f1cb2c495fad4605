"""Stand-ins for a LoRaWAN network server and a device's modem, between a broker and an agent.

They follow the documents that docs/protocols/radio.md names, and share no code with the gateway.
"""
import base64
import datetime
import json
import threading
import zlib

import paho.mqtt.client

F_PORT = 42


def frame(packet):
    body = b"\0" + packet
    runs = (body + zlib.crc32(body).to_bytes(4, "little")).split(b"\0")
    return b"\0" + b"".join(bytes([len(run) + 1]) + run for run in runs) + b"\0"


def packets(stream):
    """Yields the payloads of a stream of frames shorter than 254 bytes."""
    runs = []
    while code := stream.read(1):
        if code[0] > 0:
            runs.append(stream.read(code[0] - 1))
        elif runs:
            yield b"\0".join(runs)[1:-4]
            runs = []


class Modem:
    """Passes frames on unchanged."""
    topic, down, up = "farm/leaf", "/down", "/up"
    keys = {"link": "wifi"}

    def __init__(self, port, agent):
        self.agent = agent
        self.subscribed = threading.Event()
        self.client = paho.mqtt.client.Client(paho.mqtt.client.CallbackAPIVersion.VERSION2)
        self.client.on_connect = lambda *_: self.client.subscribe(self.topic + self.down + "/#")
        self.client.on_subscribe = lambda *_: self.subscribed.set()
        self.client.on_message = lambda _, __, message: self.receive(message)
        self.client.connect("127.0.0.1", port)
        self.client.loop_start()
        self.reader = threading.Thread(target=self.forward_uplinks)
        self.reader.start()

    def close(self):
        self.client.disconnect()
        self.client.loop_stop()
        self.agent.kill()
        self.reader.join()

    def forward_uplinks(self):
        for packet in packets(self.agent.stdout):
            self.uplink(packet)

    def receive(self, message):
        self.downlink(message.payload)

    def downlink(self, message):
        self.agent.stdin.write(message)
        self.agent.stdin.flush()

    def uplink(self, packet):
        self.client.publish(self.topic + self.up, frame(packet))


class NetworkServer(Modem):
    """Queues downlinks, and discards those that are too long or have expired.

    It loses the first one that it sends, and reports that. The device also sends on another port.
    """
    lost_one = False
    reachable = True
    uplink_max = downlink_max = 222

    def __init__(self, port, agent):
        self.queue, self.discarded, self.longest = [], [], {"up": 0, "down": 0}
        self.changed = threading.Condition()
        super().__init__(port, agent)

    def publish(self, suffix, event):
        self.client.publish(self.topic + suffix, json.dumps(event))

    def receive(self, message):
        if message.topic.endswith("/failed"):  # its own report
            return
        with self.changed:
            if message.topic.endswith("/replace"):
                self.queue.clear()
            self.queue += self.items_of(json.loads(message.payload))
            if self.reachable:
                self.transmit()
            self.changed.notify_all()

    def transmit(self, minutes_later=0):
        now = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=minutes_later)
        while self.queue:
            payload, expiry = self.queue.pop(0)
            packet = base64.b64decode(payload, validate=True)
            self.longest["down"] = max(self.longest["down"], len(packet))
            if len(packet) > self.downlink_max or (expiry and expiry < now):
                self.discarded.append(packet)
            elif self.lost_one:
                self.downlink(frame(packet))
            else:
                self.lost_one = True
                self.publish(*self.failure)

    def uplink(self, packet):
        self.longest["up"] = max(self.longest["up"], len(packet))
        if len(packet) > self.uplink_max:
            self.discarded.append(packet)
            return
        for port, payload in (F_PORT + 1, b"21"), (F_PORT, packet):
            self.publish(self.up, self.event(port, base64.b64encode(payload).decode()))


class ChirpStack(NetworkServer):
    eui = "70b3d5000000a1b2"
    topic = f"application/5d1c2a90-7c1e-4b7a-9f40-0c6e1d2b3a44/device/{eui}"
    down, up = "/command/down", "/event/up"
    keys = {"link": "lora", "data_rate": 5, "network_server": "chirpstack", "f_port": F_PORT}
    failure = "/event/log", {"level": "ERROR", "code": "DOWNLINK_GATEWAY", "description": "busy"}

    def items_of(self, command):
        item = command.pop("data"), datetime.datetime.fromisoformat(command.pop("expiresAt"))
        assert command == {"devEui": self.eui, "confirmed": False, "fPort": F_PORT}, command
        return [item]

    def event(self, port, payload):
        return {"deviceInfo": {"devEui": self.eui}, "dr": 5, "fPort": port, "data": payload,
                "rxInfo": [{"rssi": -80, "snr": 7.5}], "txInfo": {"frequency": 868300000}}


class ThingsStack(NetworkServer):
    topic, down = "v3/farm@acme/devices/leaf", "/down"
    keys = {**ChirpStack.keys, "network_server": "things_stack"}
    failure = "/down/failed", {
        "downlink_failed": {"error": {"name": "schedule", "message_format": "busy"}}}

    def items_of(self, command):
        for one in command["downlinks"]:
            yield one.pop("frm_payload"), None
            assert one == {"f_port": F_PORT, "priority": "NORMAL"}, command

    def event(self, port, payload):
        return {"end_device_ids": {"device_id": "leaf"}, "uplink_message": {
            "f_port": port, "frm_payload": payload, "rx_metadata": [{"rssi": -80, "snr": 7.5}]}}
