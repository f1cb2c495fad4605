"""Drives `starling agent --mcp` with the official client library.

Usage: mcp_test.py STARLING [UNITTEST OPTION]…
"""
import contextlib
import json
import os
import sys
import tempfile
import unittest

from mcp import ClientSession, StdioServerParameters
from mcp.client.stdio import stdio_client

STARLING = os.path.abspath(sys.argv.pop(1))


@contextlib.asynccontextmanager
async def session(folder):
    server = StdioServerParameters(command=STARLING, args=["agent", "--mcp", "--folder", folder])
    async with stdio_client(server) as streams, ClientSession(*streams) as client:
        await client.initialize()
        yield client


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
            self.assertEqual([tool.name for tool in tools], ["remember", "recall", "learn", "best"])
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


if __name__ == "__main__":
    unittest.main()
