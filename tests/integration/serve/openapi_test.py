#!/usr/bin/env python3
"""The server answers as its OpenAPI file says, whatever Schemathesis sends.

Usage: openapi_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import re

import standing
from standing import ROOT, until

SWARM = "swarm: {nodes: 4}\nrounds: {max: 3}\nmodel: {kind: softmax}\ndata: {kind: digits}\n"
CHECKS = ("not_a_server_error", "status_code_conformance", "content_type_conformance",
          "response_headers_conformance", "response_schema_conformance", "ignored_auth")


def operations_of(described):
    return [operation for methods in described["paths"].values()
            for method, operation in methods.items() if method != "parameters"]


class OpenApi(standing.Standing):
    def test_each_operation_has_an_id_and_each_response_a_schema(self):
        described = self.serve()("GET", "/openapi.json")
        operations = operations_of(described)
        self.assertEqual(len({one["operationId"] for one in operations}), len(operations))
        for operation in operations:
            self.assertIn("500", operation["responses"])
            for status, response in operation["responses"].items():
                if "$ref" in response:
                    response = described["components"]["responses"][response["$ref"].split("/")[-1]]
                if status not in ("101", "204"):
                    for media_type in response["content"].values():
                        self.assertIn("schema", media_type, operation["operationId"])

    def test_generated_requests_get_the_described_responses(self):
        environment = pathlib.Path(self.call(
            ROOT / "deploy/environment.sh", ROOT / "tests/integration/serve/schemathesis.txt",
            **os.environ).strip())
        (self.folder / "swarm.yaml").write_text(SWARM)
        api = self.serve("swarm.yaml", self.token())
        api.headers = standing.bearer()
        self.worker(self.token())
        # Generated ids name nothing, so these give it a job of each kind and some content.
        jobs = [api.submit(dataset=[2, 3]), api.submit(standing.module("(unreachable)"))]
        for job in jobs:
            api.result(job)
        jobs.append(api.submit(dataset=[2], needs=["gpu"]))
        digest = api("POST", "content", b"bytes")["hash"]
        until(lambda: api("GET", "training")["state"] == "rounds_done")

        def check(*words, config=""):
            """Returns the number of operations that were tested."""
            (self.folder / "schemathesis.toml").write_text(config)
            printed = self.call(
                environment / "bin/schemathesis", "run", f"{api.url}/openapi.json", "--url",
                api.url, f"--header=Authorization: {api.headers['Authorization']}", "--seed=1",
                "--generation-database=none", "--max-redirects=0", "--suppress-health-check=all",
                f"--checks={','.join(CHECKS)}", *words, NO_PROXY="*")
            return int(re.search(r"Tested: (\d+)", printed)[1])

        for job in jobs:
            known = f'[parameters]\n"path.id" = "{job}"\n"path.hash" = "{digest}"\n'
            self.assertEqual(check("--phases=fuzzing", "--mode=positive", "--max-examples=1",
                                   "--include-operation-id-regex=^(getJob|getContent)$",
                                   "--report-har-path=sent.har", config=known), 2)
            sent = json.loads((self.folder / "sent.har").read_text())["log"]["entries"]
            self.assertEqual({one["request"]["url"].partition("?")[0].rpartition("/")[2]
                              for one in sent if one["response"]["status"] < 300}, {job, digest})
        # The event stream never ends, and a generated training may take all of the machine.
        self.assertEqual(check("--phases=examples,coverage,fuzzing", "--max-examples=10",
                               "--exclude-operation-id-regex=^(followEvents|startTraining)$"),
                         len(operations_of(api("GET", "/openapi.json"))) - 2)
        self.assertEqual(check("--phases=examples", "--include-operation-id=startTraining"), 1)
        self.assertIsNone(self.server.poll())


if __name__ == "__main__":
    standing.main()
