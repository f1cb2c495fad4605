"""The ONNX evaluator against the standard's node cases, and ONNX Runtime with random attributes.

Usage: onnx_cases_test.py ONNX_CASES [UNITTEST OPTION]…
"""
import collections
import pathlib
import random
import subprocess
import sys
import tempfile
import unittest

import numpy as np
import onnx
import onnxruntime
from onnx import helper, numpy_helper
from onnx.backend.test.case.node import collect_testcases

draw = random.Random(0)


def integers(count, low, high):
    return [draw.randint(low, high) for _ in range(count)]


def reals(*shape):
    return np.random.default_rng(draw.getrandbits(32)).normal(size=shape).astype(np.float32)


def window(name):
    rank, groups = integers(2, 1, 2)
    kernel = integers(rank, 1, 3)
    inputs = [reals(2, 2 * groups, *integers(rank, 5, 9))]
    given = dict(kernel_shape=kernel, strides=integers(rank, 1, 3), dilations=integers(rank, 1, 2),
                 pads=[draw.randrange(size) for size in kernel * 2])
    if "Conv" in name:
        given["group"] = groups
        channels = (3 * groups, 2) if name == "Conv" else (2 * groups, 3)
        inputs += [reals(*channels, *kernel), reals(3 * groups)]
    else:
        given["ceil_mode"] = draw.randrange(2)
    if name == "AveragePool":
        given["count_include_pad"] = draw.randrange(2)
    if name == "ConvTranspose":
        given["output_padding"] = [draw.randrange(step) for step in given["strides"]]
    return inputs, given


def reduction(_):
    axes = np.int64(draw.sample([0, -2, 2], draw.randrange(3)))
    return [reals(2, 3, 4), axes], dict(keepdims=draw.randrange(2),
                                        noop_with_empty_axes=draw.randrange(2))


def pad(_):
    mode = draw.choice(["constant", "reflect", "edge", "wrap"])
    sizes = np.int64(integers(6, -(mode == "constant"), 2))
    return [reals(3, 4, 5), sizes, reals()], dict(mode=mode)


def resize(_):
    sizes = np.int64([1, 2, *integers(2, 1, 9)])
    return [reals(1, 2, *integers(2, 1, 6)), None, None, sizes], dict(
        mode=draw.choice(["nearest", "linear"]),
        nearest_mode=draw.choice(["round_prefer_floor", "round_prefer_ceil", "floor", "ceil"]),
        coordinate_transformation_mode=draw.choice(
            ["half_pixel", "pytorch_half_pixel", "align_corners", "asymmetric"]))


def gather_nd(_):
    indices = np.int64(integers(12 * draw.randint(1, 2), -2, 1)).reshape(2, 3, 2, -1)
    return [reals(2, 3, 4, 5), indices], dict(batch_dims=draw.randrange(3))


def along_axis(_):
    return [reals(2, 3, 4) * draw.choice([1, 300])], dict(axis=draw.randint(-3, 2))


def sliced(_):
    bounds = [np.int64(integers(2, -7, 7)) for _ in range(2)]
    return [reals(4, 5), *bounds, np.int64([-1, 0]), np.int64(draw.sample([-2, -1, 1, 3], 2))], {}


RANDOM = {
    window: "AveragePool MaxPool Conv ConvTranspose", pad: "Pad", resize: "Resize",
    reduction: "ReduceL2 ReduceMax ReduceMean ReduceMin ReduceProd ReduceSum",
    gather_nd: "GatherND", along_axis: "ArgMax ArgMin Flatten LogSoftmax Softmax", sliced: "Slice",
    lambda _: ([np.int64(integers(9, -9, 9)), *map(np.array, integers(2, -5, 5))], {}): "Clip",
    lambda _: ([reals(9), np.int64(integers(9, -2, 3))], {}): "Pow",
}


def random_case(name, inputs, attributes):
    feed = {f"x{i}": one for i, one in enumerate(inputs) if one is not None}
    names = ["" if one is None else f"x{i}" for i, one in enumerate(inputs)]
    ports = [helper.make_tensor_value_info(key, helper.np_dtype_to_tensor_dtype(one.dtype),
                                           one.shape) for key, one in feed.items()]
    graph = helper.make_graph([helper.make_node(name, names, ["y"], **attributes)], name, ports,
                              [onnx.ValueInfoProto(name="y")])
    model = helper.make_model(graph, opset_imports=[helper.make_opsetid("", 22)], ir_version=10)
    session = onnxruntime.InferenceSession(model.SerializeToString())
    return model, feed.values(), session.run(None, feed)


def verdicts(cases):
    with tempfile.TemporaryDirectory() as folder:
        for name, (model, inputs, outputs) in cases.items():
            data = pathlib.Path(folder, name, "test_data_set_0")
            data.mkdir(parents=True)
            onnx.save(model, data.parent / "model.onnx")
            for kind, tensors in ("input", inputs), ("output", outputs):
                for i, one in enumerate(tensors):
                    onnx.save_tensor(numpy_helper.from_array(one), data / f"{kind}_{i}.pb")
        lines = subprocess.check_output([PROGRAM, folder], text=True).splitlines()
    found = collections.defaultdict(list)
    for line in lines:
        found[line.split()[1].rstrip(":")].append(line)
    print({verdict: len(names) for verdict, names in found.items()})
    return found


class Evaluator(unittest.TestCase):
    maxDiff = None

    def test_no_node_case_of_the_standard_gives_a_wrong_value(self):
        found = verdicts({case.name: (case.model, *case.data_sets[0])
                          for case in collect_testcases(None)
                          if all(isinstance(one, (np.ndarray, np.generic))
                                 for side in case.data_sets[0] for one in side)})
        self.assertEqual(found["wrong"], [])
        self.assertGreater(len(found["right"]), 500)

    def test_random_attributes_give_the_values_of_onnx_runtime(self):
        found = verdicts({f"{name}_{i}": random_case(name, *make(name))
                          for make, names in RANDOM.items() for name in names.split()
                          for i in range(100)})
        self.assertEqual(found["wrong"] + found["rejected"], [])
        self.assertEqual(len(found["right"]), 2100)


if __name__ == "__main__":
    PROGRAM = sys.argv.pop(1)
    unittest.main(warnings="ignore")
