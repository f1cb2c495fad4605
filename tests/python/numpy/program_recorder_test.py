"""Recording and compiling federated programs."""
import inspect
import re

import numpy as np
import pytest

import starling.programs as sp
from snippets import SOURCE
from starling.programs import control, slots

SITES = {name: {"x": np.arange(10.0) + i, "y": [0, 1] * 5} for i, name in enumerate("ab")}


def outputs(body, **bindings):
    def whole(g):
        g.output("rows", g.sum("rows", sp.total(g.data("table").ones())))
        body(g)
    results = sp.Module("test", whole).compile(**bindings).run(SITES, policy={"components": ["*"]})
    return {name: numbers.tolist() for name, numbers in results.outputs.items() if name != "rows"}


def twin(g):
    weights = sp.Module("weights", lambda g, p: p * (1 - p))
    table = g.data("patients")
    x, y = table.design(["age"]), sp.cast(table.category("died", ["no", "yes"]))

    def newton(last):
        p = sp.sigmoid(x @ g.broadcast(last))
        hessian = g.sum("hessian", sp.cross(x, x * g.call(weights, p)[0]))
        step = sp.solve(hessian, g.sum("gradient", sp.cross(x, y - p)))
        return sp.until(sp.max(abs(step)) < 1e-9, last + step)

    g.output("beta", control.after(g.repeat(25, g.zeros([2]), newton), 0.25))
    g.output("chosen", slots.Peers(g, "peers").sample(2))


def test_python_records_the_same_graph_as_cpp_and_the_same_bytes_every_time():
    source = (SOURCE / "tests/optimizers/programs/python_twin_test.cpp").read_text()
    module = sp.Module("twin", twin)
    assert sp.graph_hash(module.build()) == re.search(r'"([0-9a-f]{64})"', source)[1]
    assert module.build() == module.build()


def test_operators_follow_python_with_numbers_on_either_side():
    def body(g):
        x = g.constant([1, 2, 4])
        for i, y in enumerate(formulas(x)):
            g.output(f"y{i}", y)

    def formulas(x):
        return [8 - x, x - 8, 8 / x, x / 8, 3 ** x, x ** 3, 1 + -x, np.float32(2) * x, x @ x,
                2 < x, x <= 2, x >= 2, x == 2, x != 2, (x > 1) & (x < 3), ~(x > 1) | (x > 3)]

    expected = formulas(np.array([1.0, 2, 4]))
    assert outputs(body) == {f"y{i}": y.tolist() for i, y in enumerate(expected)}


@pytest.mark.parametrize("numbers, dtype", [([2**62 + 1, -1], "int64"), ([[True], [False]], bool),
                                            (0.5, np.float32), ([], float)])
def test_a_constant_keeps_its_numbers(numbers, dtype):
    assert outputs(lambda g: g.output("y", g.constant(numbers, dtype))) == {"y": numbers}


def test_values_know_their_types():
    def body(g):
        x = g.data("table").design(["x"])
        assert (x.type, x.shape) == ("float64[rows,2]", (sp.ROWS, 2))
        assert g.collect("each", sp.total(x, 0)).shape == (sp.SITES, 2)
    sp.Module("types", body).build()


def test_exchanges_and_control_operators_run():
    def body(g):
        each = g.collect("each", sp.total(g.data("table").column("x")))
        g.output("each", each)
        g.output("back", g.sum("back", g.scatter("share", each * 2)))
        start, one = control.start(g), g.constant(1)
        g.output("time", control.clock(control.after(start, 1.5)))
        g.output("first", control.first_of([control.after(start, 2), start])[1])
        packed = control.bundle([control.gate(one, start), g.constant([2, 3])])
        g.output("part", control.unbundle(packed, ["float64[]", "float64[2]"])[1])
        key = g.constant(7, "int64")
        stored = control.peer_insert(control.gate(key, start), g.constant(1, "int64"))
        g.output("site", control.peer_lookup(control.gate(key, stored)))

        def step(carried, index):
            tick = control.deadline(control.limit(control.every(g, 1), 1, 0.5), 60)
            x, number = control.tag(control.gate(sp.cast(index), tick))
            return [control.queue(x, -one, 2), control.hold(x, number < 2),
                    control.count("ticks", tick)]
        for i, y in enumerate(g.repeat(5, [one, one, key], step)):
            g.output(f"loop{i}", y)
        g.output("random", sp.min(control.random(g, [100])) >= 0)

    assert outputs(body) == {"each": [45, 55], "back": 200, "time": 1.5, "first": 1, "part": [2, 3],
                             "site": 1, "loop0": 2, "loop1": 1, "loop2": 5, "random": True}


def test_slots_reach_their_components_after_the_setup_graph():
    def setup(g):
        slots.Index(g, "index").add(g.range(2), g.constant([[1, 0], [0, 1]], "float32"))

    def body(g):
        g.output("rows", g.sum("rows", sp.total(g.data("table").ones())))
        g.output("keys", slots.Index(g, "index").search(g.constant([0, 2], "float32"), 3)[0])
        g.output("peers", slots.Peers(g, "peers").all())
        adder = slots.Aggregator(g, "adder")
        for number in (1, 2):
            adder.contribute(g.constant([number]), g.constant(1))
        g.output("sum", adder.combine("float64[1]"))

    program = sp.Module("roles", body, setup).compile(
        index={"index": "exact_index"}, peers={"peers": "topology"}, aggregator={"adder": "sum"})
    found = program.run(SITES).outputs
    assert [found[name].tolist() for name in ("keys", "peers", "sum")] == [[1, 0, -1], [0, 1], [3]]


def test_a_peer_overrides_the_setting_that_the_program_stores():
    def body(g):
        codec = slots.Codec(g, "codec")
        codec.configure("chain", "fp16")
        g.output("y", codec.decode(codec.encode(g.constant([1, 0.1, -2], "float32"), 99), 3))
        g.output("rows", g.sum("rows", sp.total(g.data("table").ones())))

    program = sp.Module("codec", body).compile(codec={"codec": "compression"})
    assert program.run(SITES).outputs["y"][1] == np.float16(0.1)
    coarse = program.run(SITES, settings={"centre": {"codec": {"chain": "int8"}}}).outputs["y"][1]
    assert coarse != np.float16(0.1) and abs(coarse - 0.1) < 3 / 255


def test_every_method_of_a_slot_and_a_table_records_a_node():
    samples = {"int": 2, "str": "float32[2]", "Sequence[str]": ["float32[2]"]}
    for make in (slots.Backend, slots.Index, slots.Aggregator, slots.Codec, slots.Peers,
                 slots.Protocol, lambda g, name: slots.Model(g, name, 2), sp.Graph.data):
        def body(g, make=make):
            slot, x = make(g, "slot"), g.zeros([2], "float32")
            given = {**samples, "Value": x, "Sequence[Value]": [x], "Sequence[str | int]": [0, 1]}
            for name, method in inspect.getmembers(slot, inspect.ismethod):
                if not name.startswith("_") and name != "configure":
                    result = method(*(given[one.annotation]
                                      for one in inspect.signature(method).parameters.values()
                                      if one.default is one.empty))
                    assert isinstance(result if isinstance(result, sp.Value) else result[0],
                                      sp.Value), name
        sp.Module("calls", body).build()


def test_a_rejection_names_its_kind_and_the_line_of_python():
    def body(g):
        g.output("oldest", g.sum("oldest", sp.max(g.data("table").column("x"))))

    with pytest.raises(sp.ProgramRejected) as caught:
        sp.Module("leak", body).compile()
    assert caught.value.kind == "leak"
    assert f"program_recorder_test.py:{body.__code__.co_firstlineno + 1}" in str(caught.value)
    with pytest.raises(sp.ProgramRejected, match="peers") as caught:
        sp.Module("twin", twin).compile()
    assert caught.value.kind == "unbound_slot"
    with pytest.raises(TypeError, match="modle: .*roles"):
        sp.Module("twin", twin).compile(modle={"net": "mlp"})


@pytest.mark.parametrize("body, error, text", [
    (lambda g: bool(g.zeros([1]) > 0), TypeError, "no truth value"),
    (lambda g: np.ones(2) + g.zeros([2]), TypeError, "Graph.constant"),
    (lambda g: g.range(3) / 2, TypeError, "cast"),
    (lambda g: g.range(3) + 0.5, sp.ProgramRejected, "fraction"),
    (lambda g: sp.exp(2.0), TypeError, "expected a Value"),
    (lambda g: g.sum(g.zeros([1]), "name"), TypeError, "expected a"),
    (lambda g: g.data("t").design("age"), TypeError, "expected a list"),
    (lambda g: g.data("t").category("sex", {"f", "m"}), TypeError, "expected a list"),
    (lambda g: g.zeros([1.5]), TypeError, "integer"),
    (lambda g: g.zeros([1], "float16"), ValueError, "float32"),
    (lambda g: g.constant([0.5], "int64"), ValueError, "do not fit"),
    (lambda g: g.constant(None), TypeError, "numbers"),
    (lambda g: g.repeat(2, g.zeros([1]), lambda x: None), sp.ProgramRejected, "returns 0"),
    (lambda g: g.repeat(2, g.zeros([1]), lambda x: 1 // 0), ZeroDivisionError, "zero"),
    (lambda g: control.event(g, "e", "double[2]"), ValueError, "such as float64"),
    (lambda g: control.every(g, -1), ValueError, "seconds")])
def test_a_mistake_raises_at_its_line(body, error, text):
    with pytest.raises(error, match=text):
        sp.Module("mistake", body).build()


def test_a_value_cannot_outlive_its_build():
    kept = []
    sp.Module("first", lambda g: kept.append(g.zeros([1]))).build()
    with pytest.raises(sp.ProgramRejected, match="while the module is built"):
        sp.exp(kept[0])
    with pytest.raises(sp.ProgramRejected, match="another build"):
        sp.Module("second", lambda g: g.output("y", kept[0])).build()


def test_recording_cannot_continue_after_an_exception_in_a_loop():
    def body(g):
        with pytest.raises(ZeroDivisionError):
            g.repeat(2, g.zeros([1]), lambda x: 1 // 0)
        g.output("y", g.zeros([1]))

    with pytest.raises(sp.ProgramRejected, match="cannot continue"):
        sp.Module("caught", body).build()
