"""Starling's OpenSSL in a process with Python's, gRPC's and that of `cryptography`."""
import json
import os
import subprocess
import sys

import hosts

HOST = """
import {imports}
import sys
name = sys.argv[1]
result = starling.Swarm("swarm.yaml").train(
    host=name, key=f"{{name}}.key", authority="ca.pem",
    certificate=f"ca-{{name}}.pem", tls_key=f"ca-{{name}}.key.pem")
# The others still work after Starling has shut its TLS down.
ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(f"ca-{{name}}.pem", f"ca-{{name}}.key.pem")
pem = open("ca.pem", "rb").read()
certificate = cryptography.x509.load_pem_x509_certificate(pem)
certificate.verify_directly_issued_by(certificate)
grpc.ssl_channel_credentials(pem)
print(result.figures["model_hash"])
"""
SWARM = """swarm: {nodes: 2}
topology: {kind: mesh}
rounds: {max: 2, quorum: 1.0, deadline: 60s}
data: {kind: digits, samples: 200}
hosts:
"""


def test_hosts_with_opposite_import_orders_train_over_mutual_tls(tmp_path):
    program = os.environ["STARLING_PROGRAM"]
    fleet = hosts.Fleet(program, tmp_path, [f"127.0.0.1:{port}" for port in hosts.free_ports(2)],
                        nodes_each=1)
    fleet.write(SWARM)
    authority = hosts.Authority(tmp_path, "ca")
    modules = ["ssl", "grpc", "cryptography.x509", "starling"]
    options = {"cwd": tmp_path, "env": hosts.clean_environment(), "stdout": subprocess.PIPE}
    running = []
    try:
        for name, order in zip(fleet.names, (modules, reversed(modules))):
            authority.vouch(name)
            script = HOST.format(imports=", ".join(order))
            running.append(subprocess.Popen([sys.executable, "-c", script, name], **options))
        hashes = [host.communicate(timeout=300)[0].decode().strip() for host in running]
    finally:
        for host in running:
            host.kill()
    alone = subprocess.run([program, "run", "swarm.yaml", "--json", "-"], check=True, **options)
    assert [host.returncode for host in running] == [0, 0]
    assert hashes == [json.loads(alone.stdout)["model_hash"]] * 2
