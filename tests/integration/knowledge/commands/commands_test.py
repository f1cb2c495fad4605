#!/usr/bin/env python3
"""`starling coordinator` and `starling agent`, as real processes on loopback.

Usage: commands_test.py STARLING [UNITTEST OPTION]…
"""
import json
import pathlib
import re
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "serve"))
from standing import Api, Standing, bearer, main, until  # noqa: E402


def tool_call(name, **arguments):
    return json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                       "params": {"name": name, "arguments": arguments}}) + "\n"


class Agents(Standing):
    def coordinator(self, *words, at="127.0.0.1:0", **headers):
        self.server = self.start("starling", "coordinator", "--listen", at, *words)
        self.api = Api(self.says(self.server, r"page at (\S+)\n")[1], **headers)
        self.at = f"--coordinator={self.api.url}"
        return self.api

    def member(self, *words):
        process = self.start("starling", "agent", self.at, "--verbose", *words)
        process.id = self.says(process, r"signs as (\w+)\n")[1]
        self.says(process, "connected to")
        return process

    def agent(self, *words, **more):
        return self.call("starling", "agent", *words, **more)

    def test_the_demo_has_three_workers_that_agree(self):
        printed = self.agent("demo", "--once", "--listen=127.0.0.1:0")
        self.assertEqual(printed.count('now chooses add_index and recalls "The orders table'), 3)

    def test_tickets_decide_who_runs_which_jobs(self):
        api = self.coordinator()
        self.member("--role=scout", "--folder=scout")
        self.call("starling", "worker", "--server", api.url, "--ticket=scout/ticket", status=1)
        self.assertIn("not a worker's", self.said)
        self.call("starling", "worker", "--server", api.url, status=1,
                  XDG_STATE_HOME=str(self.folder / "stranger"))
        self.agent(self.at, "--ticket=scout/ticket", "--role=worker", status=2)
        self.assertIn("the ticket is for a scout", self.said)
        self.member("--role=specialist", "--has=gpu")
        plain = api.submit(dataset=[2, 3, 4])
        special = api.submit(dataset=[2, 3, 4], needs=["gpu"])
        self.assertEqual(api.result(special)["status"], "completed")
        self.assertEqual(api("GET", f"jobs/{plain}")["reason_code"], "no_workers")
        self.member("--role=worker")
        self.assertEqual(api.result(plain)["status"], "completed")

    def test_knowledge_is_shown_survives_a_kill_and_goes_with_a_ban(self):
        api = self.coordinator("--id=<hub>", "--transport=shm")
        self.agent(self.at, "--mcp", "--folder=a", "--transport=shm", given=tool_call(
            "learn", state="s", action="a", reward=1) + tool_call("remember", text="a door"))
        author = re.search(r"signs as (\w+)", self.said)[1]
        self.server.kill()
        self.server.wait()
        api = self.coordinator("--id=<hub>")
        member = self.member("--folder=a", "--id=<east>")
        self.assertEqual(member.id, author)
        until(lambda: any(one["free_mb"] for one in api("GET", "agents")["agents"]))
        self.assertEqual([api.metric(f"knowledge_{name}")
                          for name in ("agents", "patterns", "memories")], [2, 1, 1])
        page = Api(api.url).line
        page.request("GET", "/api/v1/events", headers=api.headers)
        parts = json.loads(page.getresponse().readline()[len("data: "):])
        self.assertIn("&lt;hub&gt;", parts["title"])
        self.assertIn("1 visit<", parts["tiles"])
        self.assertIn('class="wide"', parts["agents"])
        self.assertIn("&lt;east&gt;", parts["agents"])
        self.assertIn("Sync lag", parts["tiles"])
        self.assertIn(f"{author} scout connected, 1 patterns", self.agent("list", self.at))
        self.agent("ban", self.at, author)
        self.assertEqual(api.metric("knowledge_memories"), 0)
        self.assertEqual(member.wait(60), 1)
        self.assertIn("banned", member.log())
        until(lambda: api("GET", "bans")["bans"])

    def test_a_folder_keeps_its_id_without_the_ticket(self):
        self.coordinator()
        self.agent("invite", self.at, "--out=ticket")
        first = self.member("--folder=a", "--ticket=ticket")
        first.terminate()
        first.wait(60)
        self.assertEqual(self.member("--folder=a").id, first.id)

    def test_a_token_guards_tickets_and_a_ticket_needs_no_token(self):
        api = self.coordinator(self.token(), "--max-agents=1", **bearer())
        self.agent(self.at, status=1)
        self.assertIn("token", self.said)
        self.agent("invite", self.at, self.token(), "--role=worker", "--out=ticket")
        member = self.member("--ticket=ticket")
        self.assertEqual(api.result(api.submit(dataset=[2, 3, 4]))["status"], "completed")
        extra = self.start("starling", "agent", self.at, self.token(), "--verbose")
        self.says(extra, "the limit of 1 sessions")
        self.assertEqual(api("GET", "agents")["stats"]["connected"], 1)
        for body in ({"role": "coordinator"}, {"role": 1}, {"seconds": 0}, {"seconds": 2 ** 63},
                     {"seconds": "1"}, {"other": 1}):
            api("POST", "agents/tickets", body)
            self.assertEqual(api.status, 400, body)
        for path, status in (("agents", 403), ("/", 403), ("/agent/starling-agent.mjs", 200)):
            api("GET", path, Origin="https://example.org")
            self.assertEqual(api.status, status, path)
        for process in (member, self.server):
            process.terminate()
            self.assertEqual(process.wait(60), 0, process.log())

    def test_flags_override_variables_which_override_the_file(self):
        (self.folder / "etc").mkdir()
        (self.folder / "etc/hub.yaml").write_text(
            "byzantine: 1\ndimension: 8\nid: file\nstate: kept\nverbose: true\ntiers: false\n")
        self.environment.update(STARLING_COORDINATOR_BYZANTINE="2", STARLING_COORDINATOR_ID="other",
                                STARLING_COORDINATOR_VERBOS="1")
        shown = self.coordinator("--config=etc/hub.yaml", "--id=flag")("GET", "agents")
        self.assertEqual((shown["agents"][0]["name"], shown["stats"]["byzantine"],
                          shown["stats"]["dimension"]), ("flag", 2, 8))
        self.assertTrue((self.folder / "etc/kept/knowledge.sqlite").exists())
        self.assertIn("did you mean STARLING_COORDINATOR_VERBOSE", self.server.log())
        self.agent(self.at, status=1)
        self.assertIn("dimension 8", self.said)

    def test_wrong_options_are_named(self):
        self.coordinator()
        (self.folder / "a.yaml").write_text("mcp: true\nsync_intervall: 1s\n")
        for words, message in (
                ([], "give --coordinator"), (["--config=a.yaml"], "a.yaml:2: sync_intervall"),
                (["--mcp", "--sync-interval=1ms"], "10 ms"), (["--role=boss"], "specialist"),
                (["--mcp", "--role=worker"], "need --coordinator"), (["--gun=0"], "--gun-prefix"),
                ([self.at.replace("http", "ftp")], "accepted: ws"),
                (["--mcp", "--tiers"], "a folder"),
                (["lst", self.at], "did you mean list"),
                (["--mcp", "list", self.at], "follow its name")):
            self.agent(*words, status=2, given="")
            self.assertIn(message, self.said)
        self.agent("--mcp", status=2, given="", STARLING_AGENT_DIMENSION="many")
        self.assertIn("STARLING_AGENT_DIMENSION", self.said)


if __name__ == "__main__":
    main()
