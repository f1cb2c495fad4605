"""The operators of programs against ONNX Runtime and NumPy, and files against ONNX's checker."""
import zlib

import numpy as np
import onnx
import onnxruntime
import pytest

import starling.programs as sp

CASES = 12
ROWS = 1100  # two whole blocks of the evaluator, and a part of one


class Inputs:
    """Records random operands: constants, or with `rows` the columns of a table."""

    def __init__(self, g, random, dtype, rows):
        self.g, self.random, self.dtype, self.rows = g, random, dtype, rows

    def shape(self, rank_min=0):
        return tuple(self.random.integers(1, 6, self.random.integers(rank_min, 4)))

    def constant(self, shape):
        numbers = self.random.normal(size=shape) * 2
        numbers = np.where(self.random.random(shape) < 0.3, numbers.round(), numbers)  # for ties
        return self.g.constant((numbers * 3).round() if self.dtype == "int64" else numbers,
                               self.dtype)

    def tensor(self, rank_min=0):
        if not self.rows:
            return self.constant(self.shape(rank_min))
        shape = self.shape(rank_min)[:2]
        columns = [f"c{one}" for one in self.random.permutation(25)[:int(np.prod(shape))]]
        matrix = self.g.data("table").matrix(columns)
        return sp.cast(sp.reshape(matrix, [sp.ROWS, *shape]), self.dtype)

    def beside(self, x):
        """A constant that broadcasts with x."""
        sizes = [self.random.integers(1, 4) if size == 1 else self.random.choice([1, size])
                 for size in x.shape[self.rows:]]
        return self.constant(sizes[self.random.integers(len(sizes) + 1):])

    def operands(self):
        x = self.tensor()
        return [x, self.beside(x)][::self.random.choice([1, -1])]

    def along(self):
        """A value, one of its fixed axes counted from either end, and that axis's size."""
        x = self.tensor(1)
        axis = int(self.random.integers(self.rows, len(x.shape)))
        return x, axis - len(x.shape) * self.random.integers(2), x.shape[axis]


def reduced(function):
    def case(given):
        x = given.tensor(1)
        axes = [axis for axis in range(len(x.shape)) if given.random.random() < 0.5]
        return function(x, axes or None)
    return case


def product(given):
    a = given.tensor(1)
    batch = [given.random.choice([1, size]) for size in a.shape[given.rows:-2]]
    wide = [*batch, a.shape[-1], given.random.integers(1, 30)]
    return a @ given.constant(wide if given.random.random() < 0.7 else [a.shape[-1]])


def sliced(given):
    x, axis, size = given.along()
    return sp.slice(x, axis, *sorted(given.random.choice(size + 1, 2, replace=False)))


def parted(given):
    x, axis, size = given.along()
    return sp.concat(sp.split(x, axis, size)[::-1] + [x], axis)


def gathered(given):
    x, axis, size = given.along()
    positions = given.random.integers(-size, size, given.shape()[:2])
    return sp.gather(x, given.g.constant(positions, "int64"), axis)


def at_maximum(function):
    def case(given):
        x, axis, _ = given.along()
        return function(x, sp.unsqueeze(sp.argmax(x, axis), axis), axis)
    return case


def transposed(given):
    x = given.tensor(2)
    return sp.transpose(x, [*range(given.rows),
                            *given.random.permutation(range(given.rows, len(x.shape)))])


def chosen(given):
    a, b = given.operands()
    return sp.where(~(a < b) & (a > 0) | (b < -1), a, b * 2)


def on_one(function):
    return lambda given: function(given.tensor())


def on_two(function):
    return lambda given: function(*given.operands())


def on_axis(function):
    return lambda given: function(*given.along()[:2])


OF_ANY_NUMBERS = {
    "Add": on_two(lambda a, b: a + b), "Sub": on_two(lambda a, b: a - b),
    "Mul": on_two(lambda a, b: a * b), "Min": on_two(sp.minimum), "Max": on_two(sp.maximum),
    "Less": on_two(lambda a, b: a < b), "Greater": on_two(lambda a, b: a > b),
    "GreaterOrEqual": on_two(lambda a, b: a >= b), "Equal": on_two(lambda a, b: a == b),
    "Where": chosen, "Neg": on_one(lambda x: -x), "Abs": on_one(abs),
    "Cast": on_one(lambda x: sp.cast(sp.cast(x, "int64")) + sp.cast(sp.cast(x, "bool"))),
    "ReduceSum": reduced(sp.total), "ReduceMax": reduced(sp.max), "ReduceMin": reduced(sp.min),
    "CumSum": on_axis(sp.cumsum), "Slice": sliced, "Split": parted, "Gather": gathered,
    "Transpose": transposed,
    "Squeeze": on_axis(lambda x, axis: sp.squeeze(sp.unsqueeze(x, axis), axis))}
OF_REALS = {
    "Div": on_two(lambda a, b: a / b), "Pow": on_two(lambda a, b: (abs(a) + 0.1) ** b),
    "Exp": on_one(sp.exp), "Log": on_one(sp.log), "Sqrt": on_one(sp.sqrt),
    "Floor": on_one(sp.floor), "Sigmoid": on_one(sp.sigmoid), "Tanh": on_one(sp.tanh),
    "Relu": on_one(sp.relu), "IsNaN": on_one(lambda x: sp.is_nan(sp.sqrt(x))), "MatMul": product,
    "ArgMax": on_axis(sp.argmax), "ArgMin": on_axis(sp.argmin),
    "GatherElements": at_maximum(sp.gather_elements),
    "ScatterElements": at_maximum(lambda x, at, axis: sp.scatter_elements(
        x, at, -sp.gather_elements(x, at, axis), axis))}
OPERATORS = {**OF_ANY_NUMBERS, **OF_REALS}


def random_table():
    random = np.random.default_rng(1)
    return {f"c{i}": random.normal(size=ROWS) * 2 for i in range(25)}


def run_elsewhere(recorded, table):
    """Runs a recorded file in ONNX Runtime, with the table's columns as constants."""
    model = onnx.load_from_string(recorded)
    for node in model.graph.node:
        given = {one.name: onnx.helper.get_attribute_value(one) for one in node.attribute}
        if node.op_type == "Design":
            matrix = np.column_stack([table[name.decode()] for name in given["columns"]])
            node.CopyFrom(onnx.helper.make_node("Constant", [], node.output,
                                                value=onnx.numpy_helper.from_array(matrix)))
        elif node.op_type == "Loop":  # ONNX Runtime needs these types, which the standard does not
            for port, kind in zip(given["body"].input, ("INT64", "BOOL")):
                port.type.CopyFrom(onnx.helper.make_tensor_type_proto(
                    getattr(onnx.TensorProto, kind), []))
        elif node.op_type == "Output":
            node.CopyFrom(onnx.helper.make_node("Identity", node.input, [given["name"].decode()]))
            model.graph.output.add(name=given["name"].decode())
    options = onnxruntime.SessionOptions()
    options.graph_optimization_level = onnxruntime.GraphOptimizationLevel.ORT_DISABLE_ALL
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(model.SerializeToString(), options,
                                           providers=["CPUExecutionProvider"])
    return dict(zip((one.name for one in model.graph.output), session.run(None, {})))


def run_here(module, table):
    results = module.compile().run({"site": table})
    return {**results.outputs, **results.sites["site"].outputs}


def with_table(body):
    """A module that also has a part for the site."""
    def whole(g):
        g.output("first", g.data("table").matrix(["c0"]))
        body(g)
    return sp.Module("case", whole)


@pytest.mark.parametrize("rows", [0, 1], ids=["fixed", "rows"])
@pytest.mark.parametrize("name, dtype", [
    *((name, dtype) for name in OPERATORS for dtype in ("float64", "float32")),
    *((name, "int64") for name in OF_ANY_NUMBERS)])
def test_an_operator_equals_onnx_runtime_on_random_shapes(name, dtype, rows):
    def body(g):
        given = Inputs(g, np.random.default_rng(zlib.crc32(name.encode())), dtype, rows)
        for case in range(CASES):
            g.output(f"y{case}", OPERATORS[name](given))

    module, table = with_table(body), random_table()
    recorded = module.build()
    assert name in {node.op_type for node in onnx.load_from_string(recorded).graph.node}
    expected, found = run_elsewhere(recorded, table), run_here(module, table)
    assert len(expected) == CASES + 1
    tolerance = 1e-5 if dtype == "float32" else 1e-12
    for output, numbers in expected.items():
        assert (found[output].dtype, found[output].shape) == (numbers.dtype, numbers.shape)
        # The rounding error of a sum is relative to its terms, which may cancel.
        scale = ROWS if name == "ReduceSum" and rows else 1
        np.testing.assert_allclose(found[output], numbers, rtol=tolerance, atol=tolerance * scale)


def test_a_loop_a_branch_and_a_nested_module_equal_onnx_runtime():
    halve = sp.Module("halve", lambda g, x: x * 0.5 + sp.cast(g.range(3)))

    def body(g):
        def step(carried, index):
            x, = g.branch(index < 3, lambda: carried[0] * 3, lambda: carried[0] - 1)
            return sp.until(sp.min(x) < 0, [x + g.full([3], 0.25)])
        g.output("y", g.repeat(50, g.call(halve, g.constant([1, 2, 3])), step)[0])

    module, table = with_table(body), random_table()
    np.testing.assert_array_equal(run_here(module, table)["y"],
                                  run_elsewhere(module.build(), table)["y"])


@pytest.mark.parametrize("width", [1, 2, 3, 5, 8, 13, 24])
def test_the_operators_of_starling_equal_numpy(width):
    table = random_table()
    table["c24"] = table["c24"].round()
    names = [f"c{i}" for i in range(width)]

    def body(g):
        x, time = g.data("table").matrix(names), g.data("table").column("c24")
        gram = sp.cross(x, x)
        g.output("gram", gram)
        g.output("weighted", sp.cross(x, x * time))
        g.output("solved", sp.solve(gram, sp.cross(x, time)))
        for name, value in zip(("values", "vectors"), sp.eigh(gram)):
            g.output(name, value)
        g.output("groups", sp.sum_by(x, sp.cast(time, "int64"), 4))
        for over in ("at_risk", "tied", "tied_before", "not_later"):
            g.output(over, sp.risk_sums(x, time, over))

    x, time = np.column_stack([table[name] for name in names]), table["c24"]
    values, vectors = np.linalg.eigh(x.T @ x)
    own = time[:, None]
    expected = {
        "gram": x.T @ x, "weighted": x.T @ (x * own),
        "solved": np.linalg.lstsq(x, time)[0], "values": values,
        "vectors": vectors * np.sign(vectors[abs(vectors).argmax(0), range(width)]),
        "groups": (np.arange(4)[:, None] == time) @ x, "at_risk": (time >= own) @ x,
        "tied": (time == own) @ x, "tied_before": np.tril(time == own, -1) @ x,
        "not_later": (time <= own) @ x}
    found = run_here(with_table(body), table)
    for name, numbers in expected.items():
        np.testing.assert_allclose(found[name], numbers, rtol=1e-10, atol=1e-10, err_msg=name)


@pytest.mark.parametrize("name, options", [
    ("summary", {"columns": ["a", "b"]}),
    ("glm", {"formula": "y ~ a + b", "family": "binomial"}),
    ("cox", {"formula": "Surv(t, y) ~ a"}),
    ("kmeans", {"columns": ["a", "b"], "clusters": 2}),
    ("pca", {"columns": ["a", "b"]})])
def test_a_compiled_file_passes_the_checker_and_onnx_writes_it_back_unchanged(name, options):
    file = bytes(sp.bundled(name, **options))
    model = onnx.load_from_string(file)
    onnx.checker.check_model(model)
    assert model.SerializeToString() == file
