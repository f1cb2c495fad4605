"""Stand-ins for a LoRaWAN network server and a device's modem, between a broker and an agent.

They follow the documents that docs/protocols/radio.md names, and share no code with the gateway.
"""
import base64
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
        self.client = paho.mqtt.client.Client()
        self.client.on_connect = lambda *_: self.client.subscribe(self.topic + self.down)
        self.client.on_subscribe = lambda *_: self.subscribed.set()
        self.client.on_message = lambda _, __, message: self.downlink(message.payload)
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

    def downlink(self, message):
        self.agent.stdin.write(message)
        self.agent.stdin.flush()

    def uplink(self, packet):
        self.client.publish(self.topic + self.up, frame(packet))


class NetworkServer(Modem):
    """Loses the first downlink and reports that. The device also sends on another port."""
    lost_one = False

    def publish(self, suffix, event):
        self.client.publish(self.topic + suffix, json.dumps(event))

    def downlink(self, message):
        packet = base64.b64decode(self.payload_of(json.loads(message)), validate=True)
        assert len(packet) <= 222
        if self.lost_one:
            super().downlink(frame(packet))
        else:
            self.lost_one = True
            self.publish(*self.failure)

    def uplink(self, packet):
        for port, payload in (F_PORT + 1, b"21"), (F_PORT, packet):
            self.publish(self.up, self.event(port, base64.b64encode(payload).decode()))


class ChirpStack(NetworkServer):
    eui = "70b3d5000000a1b2"
    topic = f"application/5d1c2a90-7c1e-4b7a-9f40-0c6e1d2b3a44/device/{eui}"
    down, up = "/command/down", "/event/up"
    keys = {"link": "lora", "data_rate": 5, "network_server": "chirpstack", "f_port": F_PORT}
    failure = "/event/log", {"level": "ERROR", "code": "DOWNLINK_GATEWAY", "description": "busy"}

    def payload_of(self, command):
        payload = command.pop("data")
        assert command == {"devEui": self.eui, "confirmed": False, "fPort": F_PORT}, command
        return payload

    def event(self, port, payload):
        return {"deviceInfo": {"devEui": self.eui}, "dr": 5, "fPort": port, "data": payload,
                "rxInfo": [{"rssi": -80, "snr": 7.5}], "txInfo": {"frequency": 868300000}}


class ThingsStack(NetworkServer):
    topic, down = "v3/farm@acme/devices/leaf", "/down/push"
    keys = {**ChirpStack.keys, "network_server": "things_stack"}
    failure = "/down/failed", {
        "downlink_failed": {"error": {"name": "schedule", "message_format": "busy"}}}

    def payload_of(self, command):
        payload = command["downlinks"][0].pop("frm_payload")
        assert command == {"downlinks": [{"f_port": F_PORT, "priority": "NORMAL"}]}, command
        return payload

    def event(self, port, payload):
        return {"end_device_ids": {"device_id": "leaf"}, "uplink_message": {
            "f_port": port, "frm_payload": payload, "rx_metadata": [{"rssi": -80, "snr": 7.5}]}}
