#!/usr/bin/env python3
"""The job server follows HTTP, and requests that wait do not delay others.

Usage: http_test.py STARLING [UNITTEST OPTION]…
"""
import collections
import contextlib
import hashlib
import http.client
import json
import os
import socket
import urllib.parse

import standing
from standing import hosts

CHUNKED = "POST /api/v1/content HTTP/1.1", "Transfer-Encoding: chunked"
CONTINUE = b"HTTP/1.1 100 Continue\r\n\r\n"


class Http(standing.Standing):
    def begin(self, *lines):
        """Opens a connection and sends the head of a request."""
        connection = self.enterContext(
            socket.create_connection((self.api.line.host, self.api.line.port), 60))
        token = (f"{name}: {value}" for name, value in self.api.headers.items())
        connection.sendall("\r\n".join([*lines, *token, "Host: localhost", "", ""]).encode())
        return connection

    def response(self, connection):
        response = self.enterContext(contextlib.closing(http.client.HTTPResponse(connection)))
        response.begin()
        return response

    def test_events_ask_a_proxy_not_to_buffer_them(self):
        self.serve()
        events = self.response(self.begin("GET /api/v1/events HTTP/1.1"))
        self.assertEqual(events.headers["X-Accel-Buffering"], "no")
        self.assertRegex(events.readline(), b"^data: ")
        self.assertEqual(events.readline(), b"\n")
        self.assertRegex(events.readline(), b"^(data)?:")

    def test_a_key_of_another_algorithm_than_the_certificate_is_rejected(self):
        certificate = hosts.Authority(self.folder, "ours").vouch("page")[1]
        self.call("openssl", "genpkey", "-algorithm", "ed25519", "-out", "other.pem")
        self.call("starling", "serve", "--page=127.0.0.1:0", "--page-certificate", certificate,
                  "--page-key=other.pem", status=2)
        self.assertIn("not a certificate and its key", self.said)

    def test_chunked_uploads_count_with_the_bytes_that_have_arrived(self):
        self.serve()
        uploads = [self.begin(*CHUNKED, "Expect: 100-continue") for _ in range(7)]
        for upload in uploads:
            self.assertEqual(upload.recv(99), CONTINUE)
        for upload in uploads:
            upload.sendall(b"4\r\nabcd\r\n0\r\n\r\n")
            self.assertEqual(json.load(self.response(upload)),
                             {"hash": hashlib.sha256(b"abcd").hexdigest()})
        for _ in range(5):  # these leave 1 MiB of the 256
            large = self.begin(CHUNKED[0], f"Content-Length: {51 << 20}", "Expect: 100-continue")
            self.assertEqual(large.recv(99), CONTINUE)
        upload = self.begin(*CHUNKED)
        upload.sendall(b"200000\r\n" + bytes(2 << 20))
        self.assertEqual(json.load(self.response(upload))["error"], "busy")

    def test_chunks_without_the_token_are_held_to_the_limit_of_their_route(self):
        self.serve(self.token())
        request = self.begin("GET /healthz HTTP/1.1", CHUNKED[1])
        request.sendall(b"1\r\na\r\n")
        self.assertEqual(self.response(request).status, 413)

    def test_each_spelling_that_the_standard_allows_is_understood(self):
        self.serve(self.token())
        token = "Authorization: bearer a-token-for-this-test"
        self.assertEqual(self.response(
            self.begin("GET http://localhost/api/v1/jobs HTTP/1.1", token)).status, 200)
        upload = self.begin(CHUNKED[0], token, "Content-Length: 1", "Expect: 100-Continue")
        self.assertEqual(upload.recv(99), CONTINUE)
        wrong = self.response(self.begin("PUT /api/v1/jobs HTTP/1.1", token))
        self.assertEqual((wrong.status, wrong.headers["Allow"]), (405, "POST, GET, HEAD"))

    def test_the_host_of_an_absolute_target_is_checked(self):
        self.serve()
        self.api.headers = {}
        for host, status in ("localhost", 200), ("other.example", 401):
            self.assertEqual(
                self.response(self.begin(f"GET http://{host}/metrics HTTP/1.1")).status, status)

    def test_long_polls_take_no_threads(self):
        api = self.serve()
        job = api.submit(dataset=[1])
        polls = [self.begin(f"GET /api/v1/jobs/{job}?wait HTTP/1.1") for _ in range(200)]
        self.assertEqual(api("DELETE", f"jobs/{job}")["status"], "cancelled")
        self.assertEqual({self.response(poll).status for poll in polls} - {202}, {200})
        self.assertLessEqual(len(os.listdir(f"/proc/{self.server.pid}/task")), 16)

    def test_location_leads_to_the_job_below_any_prefix(self):
        api = self.serve()
        job = api.submit(dataset=[1])
        self.assertEqual(urllib.parse.urljoin("https://proxy.example/starling/api/v1/jobs",
                                              api.fields["Location"]),
                         f"https://proxy.example/starling/api/v1/jobs/{job}")

    def test_a_unique_prefix_names_a_job(self):
        api = self.serve()
        first = api.submit(dataset=[1])
        for method in "GET", "DELETE":
            for word in "", "%", "_", "*", first + "0":
                self.assertEqual((api(method, f"jobs/{word}")["error"], api.status),
                                 ("not_found", 404), word)
        jobs = [first, *(api.submit(dataset=[1]) for _ in range(16))]
        shared = collections.Counter(job[0] for job in jobs).most_common(1)[0][0]
        for method in "GET", "DELETE":
            self.assertEqual((api(method, f"jobs/{shared}")["error"], api.status),
                             ("ambiguous", 409))
        self.assertEqual(api("GET", f"jobs/{first[:12]}")["id"], first)
        self.assertEqual(api("DELETE", f"jobs/{first[:12]}")["id"], first)
        self.assertEqual([job["id"] for job in api("GET", "jobs?status=cancelled")["jobs"]],
                         [first])

    def test_the_list_of_jobs_is_filtered_and_limited_and_gives_reasons(self):
        api = self.serve()
        self.worker()
        failed = api.submit(standing.module("(unreachable)"), dataset=[1])
        completed = api.submit(dataset=[1])
        api.result(failed)
        api.result(completed)
        waiting = [api.submit(dataset=[1], needs=["gpu"]), api.submit(dataset=[1], redundancy=3)]

        def listed(query):
            return {job["id"]: job.get("reason") for job in api("GET", f"jobs?{query}")["jobs"]}

        self.assertEqual(list(listed("")), [*waiting[::-1], completed, failed])
        self.assertEqual(list(listed("limit=1&status=awaiting_telemetry")), waiting[1:])
        self.assertEqual(listed("status=completed"), {completed: None})
        reasons = listed("limit=1000")
        for job, words in (failed, "unreachable"), (waiting[0], "gpu"), (waiting[1], "3"):
            self.assertIn(words, reasons[job])
        for query, words in (("limit=0", "1 to 1000"), ("limit=1001", "1 to 1000"),
                             ("limit=2x", "1 to 1000"), ("limit", "1 to 1000"),
                             ("status=done", "completed")):
            self.assertIn(words, api("GET", f"jobs?{query}")["message"])
            self.assertEqual(api.status, 400)


if __name__ == "__main__":
    standing.main()
