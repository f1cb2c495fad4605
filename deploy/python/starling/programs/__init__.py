"""Federated programs: one computation over tables that cannot be pooled.

`bundled` builds a program that comes with Starling, and `Module` records your own.
`starling.programs.control` has operators for time and order, and `starling.programs.slots` the
calls to components.

>>> import starling.programs as sp
>>> def mean_age(g):
...     table = g.data("patients")
...     rows = g.sum("rows", sp.total(table.ones()))
...     g.output("mean", g.sum("age", sp.total(table.column("age"))) / rows)
>>> sites = {"north": {"age": [30, 40, 50, 60, 70]}, "south": {"age": [20, 30, 40, 50, 60]}}
>>> float(sp.Module("mean_age", mean_age).compile().run(sites).outputs["mean"])
45.0
"""
from starling import _native
from starling.programs import control, slots
from starling.programs._errors import ProgramFailed, ProgramRejected
from starling.programs._operators import (
    abs, argmax, argmin, cast, concat, cross, cumsum, eigh, exp, floor, gather, gather_elements,
    is_nan, log, matmul, max, maximum, min, minimum, pick, relu, reshape, risk_sums,
    scatter_elements, sigmoid, slice, solve, split, sqrt, squeeze, sum_by, tanh, total, transpose,
    unsqueeze, where, mean, coarsen, small_cells, small_groups)
from starling.programs._program import Program, bundled, graph_hash, load
from starling.programs._recorder import Graph, Module, Table, Until, until
from starling.programs._results import Results, SiteReport
from starling.programs._values import ROWS, SITES, Value

if not hasattr(_native, "program_build"):
    raise ImportError("federated programs need a build with -DSTARLING_ONNX=ON")

__all__ = [
    "bundled", "load", "Program", "Results", "SiteReport", "ProgramRejected", "ProgramFailed",
    "Module", "Graph", "Table", "Value", "until", "Until", "ROWS", "SITES", "graph_hash",
    "abs", "argmax", "argmin", "cast", "concat", "cross", "cumsum", "eigh", "exp", "floor",
    "gather", "gather_elements", "is_nan", "log", "matmul", "max", "maximum", "min", "minimum",
    "pick", "relu", "reshape", "risk_sums", "scatter_elements", "sigmoid", "slice", "solve",
    "split", "sqrt", "squeeze", "sum_by", "tanh", "total", "transpose", "unsqueeze", "where",
    "mean", "coarsen", "small_cells", "small_groups", "control", "slots"]
