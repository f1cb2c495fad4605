#!/usr/bin/env python3
"""Prometheus scrapes an application's own exposer while its swarm grows from 4 to 12 nodes.

Usage: embedding_test.py APPLICATION. Exit status 77: skipped, Prometheus is not installed.
"""
import pathlib
import re
import shutil
import sys
import tempfile

from prometheus_test import SECONDS_MAX, SKIPPED, free_port, listening_on, query, running, wait_for


def check(folder, program):
    target = f"127.0.0.1:{free_port()}"
    (folder / "prometheus.yml").write_text(
        "global: {scrape_interval: 1s}\n"
        f"scrape_configs: [{{job_name: own, static_configs: [{{targets: ['{target}']}}]}}]\n")
    scrape = ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data",
              "--web.listen-address=127.0.0.1:0"]
    # As if the application had 64 KiB of thread-local data, which comes out of every stack.
    start = ["env", "GLIBC_TUNABLES=glibc.rtld.optional_static_tls=65536", program, target]
    with running(scrape, folder, "prometheus.log") as prometheus, \
         running(start, folder, "application.log") as application:
        server = wait_for("Prometheus listens", lambda: listening_on(folder), prometheus)

        def expect(expression):
            wait_for(expression, lambda: query(server, expression), application)
        expect('starling_live_nodes{swarm="digits"} == 4')
        application.stdin.write(b"8\n")
        application.stdin.flush()
        expect('starling_live_nodes{swarm="digits"} == 12')
        expect("starling_accuracy_ratio > 0.8 and resets(starling_rounds_total[5m]) == 0")
        application.stdin.close()
        assert application.wait(SECONDS_MAX) == 0
        assert re.fullmatch(r"round 1: 4 nodes\nround \d+: 12 nodes\nstopped at accuracy \S+\n",
                            (folder / "application.log").read_text())


if __name__ == "__main__":
    if not shutil.which("prometheus"):
        sys.exit(SKIPPED)
    with tempfile.TemporaryDirectory(prefix="starling-embedding-") as scratch:
        check(pathlib.Path(scratch), pathlib.Path(sys.argv[1]).resolve())
