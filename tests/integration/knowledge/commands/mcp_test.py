"""Drives `starling agent --mcp` with the official client library.

Usage: mcp_test.py STARLING [UNITTEST OPTION]…
"""
import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from mcp import Client, ClientSession, StdioServerParameters
from mcp.client.stdio import stdio_client

STARLING = os.path.abspath(sys.argv.pop(1))


@contextlib.asynccontextmanager
async def session(folder):
    server = StdioServerParameters(command=STARLING, args=["agent", "--mcp", "--folder", folder])
    async with stdio_client(server) as streams, ClientSession(*streams) as client:
        await client.initialize()
        yield client


def current_client(*flags):
    # The client passes on few variables, and the coordinator's token is found by this one.
    state = {name: value for name, value in os.environ.items() if name == "XDG_STATE_HOME"}
    server = StdioServerParameters(command=STARLING, args=["agent", "--mcp", *map(str, flags)],
                                   env=state)
    return Client(stdio_client(server), mode="2026-07-28")


async def texts(client):
    return [one["text"] for one in (await call(client, "recall", query="port"))["memories"]]


async def call(client, tool, **arguments):
    """The tool's result, or the text of its error."""
    result = (await client.call_tool(tool, arguments)).model_dump(by_alias=True)
    if result["isError"]:
        return result["content"][0]["text"]
    assert json.loads(result["content"][0]["text"]) == result["structuredContent"]
    return result["structuredContent"]


class Mcp(unittest.IsolatedAsyncioTestCase):
    async def test_an_assistant_finds_in_a_later_session_what_it_has_stored(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        text = "The east door sticks\n\"Tür\" 🚪"
        async with session(folder) as client:
            tools = (await client.list_tools()).tools
            self.assertEqual([tool.name for tool in tools],
                             ["remember", "recall", "learn", "best", "list", "update", "forget"])
            self.assertEqual(await call(client, "best", state="s"), {"action": None})
            await call(client, "remember", text=text)
            await call(client, "remember", text="Lunch is at noon")
            await call(client, "learn", state="s", action="good", reward=1)
            await call(client, "learn", state="s", action="bad", reward=-0.5)
            self.assertIn("reward", await call(client, "learn", state="s", action="a"))
            self.assertIn("count", await call(client, "recall", query="door", count=0))
        async with session(folder) as client:
            found = await call(client, "recall", query="which door sticks?", count=1)
            self.assertEqual([one["text"] for one in found["memories"]], [text])
            self.assertEqual((await call(client, "best", state="s"))["action"], "good")
            worst = await call(client, "best", state="s", actions=["bad"])
            self.assertEqual(worst["value"], -0.5)

    async def test_two_clients_correct_and_forget_a_fact_while_another_agent_is_offline(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        hub = self.enterContext(subprocess.Popen(
            [STARLING, "coordinator", "--listen", "127.0.0.1:0", "--state", root / "hub"],
            stderr=subprocess.PIPE, text=True))
        self.addCleanup(hub.kill)
        url = next(found[0] for line in hub.stderr if (found := re.search(r"http://[\d.:]+", line)))
        shared, other = (["--coordinator", url, "--sync-interval", 0, "--folder", root / name]
                         for name in ("shared", "other"))
        async with current_client(*shared) as first, current_client(*shared) as second:
            fact = await call(first, "remember", text="Staging is on port 5432", metadata={"db": 1})
            fact = await call(second, "update", text="Staging is on port 6543", **fact)
            [listed] = (await call(first, "list", where={"db": 1}))["memories"]
            self.assertEqual(listed["id"], fact["id"])
            async with current_client(*other) as third:
                while await texts(third) != ["Staging is on port 6543"]:
                    continue
                self.assertIn("only its author", await call(third, "forget", **fact))
            await call(first, "forget", **fact)
            self.assertEqual(await texts(second), [])
            async with current_client(*other) as third:
                while await texts(third):
                    continue
            for file in root.glob("*/knowledge.sqlite*"):
                self.assertNotIn(b"Staging", file.read_bytes(), file)

    async def test_a_client_takes_the_folder_over_from_one_that_is_killed(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        first = self.enterContext(subprocess.Popen([STARLING, "agent", "--mcp", "--folder", folder],
                                                   stdin=subprocess.PIPE, stderr=subprocess.PIPE))
        first.stderr.readline()
        async with current_client("--folder", folder, "--dimension", 8) as odd:
            with self.assertRaisesRegex(Exception, "the same options"):
                await texts(odd)
        async with session(folder) as second:
            await call(second, "remember", text="port 1")
            first.kill()
            first.wait()
            self.assertEqual(await texts(second), ["port 1"])


if __name__ == "__main__":
    unittest.main()
