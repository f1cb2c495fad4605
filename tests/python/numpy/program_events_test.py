"""Events reach a program from Python and from standard input."""
import json
import os
import subprocess

import starling.programs as sp


def test_events(tmp_path):
    def doses(g):
        g.output("mean", sp.mean(sp.control.event(g, "doses", "float64[2]")))

    program = sp.Module("doses", doses).compile()
    assert program.run({"a": None}, on_event=lambda place, name: [1, 4]).outputs["mean"] == 2.5
    program.save(tmp_path / "doses.onnx")
    (tmp_path / "swarm.yaml").write_text("program: doses.onnx")

    def run(lines):
        return subprocess.run([os.environ["STARLING_PROGRAM"], "run", "swarm.yaml", "--json", "-"],
                              cwd=tmp_path, input=lines, text=True, capture_output=True)

    found = json.loads(run("centre doses 1 4\r\n").stdout)
    assert found["program"]["results"]["outputs"][0]["value"] == 2.5
    assert "has ended without" in run("centre dose 1 4").stderr
    assert "float64[2]" in run("centre doses 1").stderr
    for kind, largest in ("uint8[1]", 255), ("bool[1]", 1):
        sp.Module("doses", lambda g: g.output("x", sp.control.event(g, "doses", kind))
                  ).compile().save(tmp_path / "doses.onnx")
        assert run(f"centre doses {largest}").returncode == 0
        assert kind in run(f"centre doses {largest + 1}").stderr
